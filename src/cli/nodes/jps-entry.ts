/** How a kts process appears in `jps`: the one of kts, and a JDK's. */
import { HIDDEN, isSecretKey } from '../../config/keys/secret-keys.ts';
import { javaOptions } from '../../config/sources/java-options.ts';
import { writePerfData } from '../../runtime/node/perf-data.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { logDirectory } from '../data-directory.ts';
import { classOfTool } from '../java-classes.ts';
import { redactArguments } from '../redact-secrets.ts';

/** The JVM options that kafka-run-class.sh would have passed, which stop scripts search for. */
export function vmArguments(env: NodeJS.ProcessEnv): string[] {
  const logs = logDirectory(env, nodeProcesses.homeDirectory);
  return [`-Dkafka.logs.dir=${logs}`, ...javaOptions(env)].map((option) => {
    const name = option.split('=')[0] as string;
    return name !== option && isSecretKey(name) ? `${name}=${HIDDEN}` : option;
  });
}

/** Makes a JDK's `jps` list this process under the tool's Java class, until the process exits. Never throws. */
export function listInJps(tool: string, args: readonly string[], env: NodeJS.ProcessEnv): void {
  try {
    const command = [classOfTool(tool) ?? tool, ...redactArguments(args)];
    writePerfData({ command, vmArguments: vmArguments(env) });
  } catch {
    // The tool runs all the same, and `kts jps` lists it.
  }
}
