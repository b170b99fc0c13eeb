/** The outline of a Protobuf message in the readable style. */
import type { Outline } from '../schema.ts';
import { type Field, isMessage, type MessageType, mapFields } from './linker.ts';
import { DECIMAL, hasOwnJson, isWrapper, TIMESTAMP } from './well-known.ts';

export function messageOutline(type: MessageType): Outline {
  if (isWrapper(type)) return fieldOutline(type.fields[0] as Field);
  if (type.builtIn === TIMESTAMP) return { kind: 'timestamp' };
  // Each value has its own scale.
  if (type.builtIn === DECIMAL) return { kind: 'decimal', precision: 1, scale: 0 };
  if (hasOwnJson(type, 'readable')) return { kind: /Duration|FieldMask/.test(type.fullName) ? 'text' : 'map' };
  const fields = () => type.fields.map((field) => [field.name, fieldOutline(field)] as const);
  return { kind: 'record', name: type.fullName, fields };
}

function fieldOutline(field: Field): Outline {
  const { type } = field;
  if (field.isRepeated) return { kind: mapFields(field) === undefined ? 'array' : 'map' };
  if (isMessage(type)) return messageOutline(type);
  if (typeof type !== 'string' || type === 'string' || type === 'bytes') return { kind: 'text' };
  if (type === 'bool') return { kind: 'boolean' };
  return { kind: type === 'float' || type === 'double' ? 'double' : 'integer' };
}
