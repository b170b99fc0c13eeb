/** The formatter and reader classes that turn Kafka's console tools into Confluent's `kafka-FORMAT-console-*`. */
import type { SchemaType } from '../../schemas/schema.ts';

const CONFLUENT_PACKAGE = 'io.confluent.kafka.formatter.';

const FORMATS: readonly { readonly name: string; readonly type: SchemaType; readonly stem: string }[] = [
  { name: 'avro', type: 'AVRO', stem: `${CONFLUENT_PACKAGE}AvroMessage` },
  { name: 'protobuf', type: 'PROTOBUF', stem: `${CONFLUENT_PACKAGE}protobuf.ProtobufMessage` },
  { name: 'json-schema', type: 'JSON', stem: `${CONFLUENT_PACKAGE}json.JsonSchemaMessage` },
];

/** Returns the format of one of Confluent's classes, or undefined for any other class. */
export function confluentType(className: string | undefined, kind: 'Formatter' | 'Reader'): SchemaType | undefined {
  return FORMATS.find(({ stem }) => stem + kind === className)?.type;
}

/** Confluent's scripts, each with the kts command that it runs and the option that selects its class. */
export const CONFLUENT_SCRIPTS = FORMATS.flatMap(({ name, stem }) => [
  {
    name: `kafka-${name}-console-consumer`,
    tool: 'console-consumer',
    option: '--formatter',
    className: `${stem}Formatter`,
  },
  {
    name: `kafka-${name}-console-producer`,
    tool: 'console-producer',
    option: '--line-reader',
    className: `${stem}Reader`,
  },
]);
