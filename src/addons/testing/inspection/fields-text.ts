/** Shows a decoded message as short JSON, without secret configs and without binary fields, which may be credentials. */
import { excerpt } from '../../../base/excerpt.ts';
import { HIDDEN, isSecretKey } from '../../../config/keys/secret-keys.ts';

export function fieldsText(fields: unknown, maxLength: number): string {
  const json = JSON.stringify(fields, function (this: Record<string, unknown>, key, value: unknown) {
    const { [key]: original, name } = this;
    if (original instanceof Uint8Array) return { bytes: original.length };
    if (key === 'value' && typeof name === 'string' && isSecretKey(name)) return HIDDEN;
    return typeof value === 'bigint' ? String(value) : value;
  });
  // The copy lets the whole text be collected.
  return Buffer.from(excerpt(json, maxLength)).toString();
}
