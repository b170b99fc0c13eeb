/** `-Dname=value` in KAFKA_OPTS: the system properties with which people start Kafka's JVM. The script cuts at spaces only. */
export function systemProperties(options: string | undefined): ReadonlyMap<string, string> {
  const properties = new Map<string, string>();
  for (const word of (options ?? '').split(/\s+/)) {
    const [, name, value = ''] = /^-D([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined) properties.set(name, value);
  }
  return properties;
}
