/**
 * Makes a server visible to a JDK's `jps`, and on a system without /proc to `kts jps` and the stop commands. Every command
 * loads this file, so the code that writes the records is imported only when it is needed.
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

/** The long-running Java programs that tutorials look for in the output of `jps`. */
const IN_JPS =
  /^(?:(?:zookeeper-)?server-start|connect-(?:distributed|standalone)|flume-ng|mirror-maker|console-(?:producer|(?:share-)?consumer))$/;

/** The scripts of `kts shims` set KTS_STRICT. With `-daemon`, the process only launches the server. */
export function needsJpsEntry(
  command: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  platform: string,
): boolean {
  return platform === 'linux' && Boolean(env['KTS_STRICT']) && IN_JPS.test(command) && !args.includes('-daemon');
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
