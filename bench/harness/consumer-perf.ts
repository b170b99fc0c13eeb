/** Parses the output of `consumer-perf-test`, which is the same for Kafka's tool and for kts's. */

/** Returns the fetch rate in MB/s, which excludes the time for joining the group. Throws if records are missing. */
export function parseConsumerPerf(stdout: string, records: number): number {
  const last = stdout.trim().split('\n').at(-1) ?? '';
  const fields = last.split(',');
  if (fields.length !== 10 || !(Number(fields[4]) >= records)) {
    throw new Error(`consumer-perf-test did not read ${records} records. It printed: ${last}`);
  }
  return Number(fields[8]);
}
