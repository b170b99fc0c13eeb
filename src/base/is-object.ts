/** Narrows parsed JSON, YAML or a caller's options to an object with named fields. An array is not one. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
