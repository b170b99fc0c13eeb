/** `kts jps`: lists kts processes as if they were Java programs, for scripts that use jps to find a broker. */
import { Command } from '../../cli/command.ts';
import { logDirectory } from '../../cli/data-directory.ts';
import { classOfTool } from '../../cli/java-classes.ts';
import { type KtsProcess, ktsProcesses } from '../../cli/nodes/kts-processes.ts';
import { SHIM_MARK } from '../../cli/shim-files.ts';
import { HIDDEN, isSecretKey } from '../../config/keys/secret-keys.ts';
import { javaOptions } from '../../config/sources/java-options.ts';
import { environmentOf, findProgram, ownProcesses, runProgram } from '../../runtime/node/node-children.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { jpsTable } from './options.ts';

/** The JVM options that kafka-run-class.sh would have passed, which stop scripts search for. */
function vmArguments(pid: number): string[] {
  const env = environmentOf(pid) ?? {};
  const logs = logDirectory(env, nodeProcesses.homeDirectory);
  return [`-Dkafka.logs.dir=${logs}`, ...javaOptions(env)].map((option) => {
    const name = option.split('=')[0] as string;
    return name !== option && isSecretKey(name) ? `${name}=${HIDDEN}` : option;
  });
}

export default class Jps extends Command<readonly string[]> {
  static readonly table = jpsTable;

  async run(): Promise<readonly string[]> {
    return ktsProcesses(ownProcesses()).map((process) => this.#line(process));
  }

  /** jps accepts its options separately (`-l -m`) or combined (`-lm`). */
  #has(letter: string): boolean {
    return this.options.words.some((arg) => /^-[a-zA-Z]+$/.test(arg) && arg.includes(letter));
  }

  #line({ pid, tool, words }: KtsProcess): string {
    if (this.#has('q')) return String(pid);
    const name = classOfTool(tool) ?? tool;
    const shown = this.#has('l') ? name : name.slice(name.lastIndexOf('.') + 1);
    return [pid, shown, ...(this.#has('m') ? words : []), ...(this.#has('v') ? vmArguments(pid) : [])].join(' ');
  }

  render(lines: readonly string[]): void {
    for (const line of lines) this.print(line);
    const path = this.context.env['PATH'] ?? '';
    const real = findProgram('jps', path, (beginning) => !beginning.includes(SHIM_MARK));
    if (real === null) return;
    this.context.output.flush();
    this.exitCode = runProgram(real, this.options.words);
  }
}
