/** The names of the schema formats. */
import { Tag } from '../../components/layout.tsx';

export const FORMAT_NAMES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' } as const;

/** A registry may have formats that kts does not know. */
export function FormatTag({ schemaType }: { schemaType: string }) {
  return <Tag>{FORMAT_NAMES[schemaType as keyof typeof FORMAT_NAMES] ?? schemaType}</Tag>;
}
