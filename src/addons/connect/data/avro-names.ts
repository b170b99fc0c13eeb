/** Debezium's modes of making names valid for Avro. */

export const NAME_ADJUSTMENTS: readonly string[] = ['none', 'avro', 'avro_unicode'];

/** Replaces the characters that Avro does not allow. Dots are allowed in a schema's name, but not in a field's. */
export function nameAdjuster(mode: string, separator: '.' | ''): (name: string) => string {
  if (mode === 'none') return (name) => name;
  if (mode === 'avro') {
    const invalid = new RegExp(`[^\\w${separator}]`, 'g');
    return (name) => name.replace(invalid, '_').replace(/^(?=\d)|^\./, '_');
  }
  const invalid = new RegExp(`^[^A-Za-z]|[^A-Za-z\\d${separator}]`, 'g');
  return (name) => name.replace(invalid, (character) => `_u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
