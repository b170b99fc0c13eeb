/**
 * Makes a server visible to `jps` and the stop commands on a system without /proc. Every command loads this file, so the
 * code that writes the record is imported only when it is needed.
 */

/** The commands that run until they are stopped, and that other commands list or stop. */
const SERVERS = new Set([
  'server-start',
  'zookeeper-server-start',
  'ui',
  'schema-registry',
  'connect',
  'connect-distributed',
  'connect-standalone',
  'flume-ng',
  'mirror-maker',
]);

export function needsRecord(command: string | undefined, platform: string): boolean {
  return platform !== 'linux' && SERVERS.has(command ?? '');
}

export async function recordServer(argv: readonly string[]): Promise<void> {
  const { recordThisProcess } = await import('../../runtime/node/process-records.ts');
  const { redactArguments } = await import('../redact-secrets.ts');
  try {
    recordThisProcess(redactArguments(argv));
  } catch {
    // Without a writable home directory the server still runs, and Ctrl-C stops it.
  }
}
