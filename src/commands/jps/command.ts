/** `kts jps`: lists kts processes as if they were Java programs, for scripts that use jps to find a broker. */
import { Command } from '../../cli/command.ts';
import { classOfTool } from '../../cli/java-classes.ts';
import { vmArguments } from '../../cli/nodes/jps-entry.ts';
import { type KtsProcess, ktsProcesses } from '../../cli/nodes/kts-processes.ts';
import { SHIM_MARK } from '../../cli/shim-files.ts';
import { environmentOf, findProgram, ownProcesses, runProgram } from '../../runtime/node/node-children.ts';
import { jpsTable } from './options.ts';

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
    return [
      pid,
      shown,
      ...(this.#has('m') ? words : []),
      ...(this.#has('v') ? vmArguments(environmentOf(pid) ?? {}) : []),
    ].join(' ');
  }

  render(lines: readonly string[]): void {
    for (const line of lines) this.print(line);
    const path = this.context.env['PATH'] ?? '';
    const real = findProgram('jps', path, (beginning) => !beginning.includes(SHIM_MARK));
    if (real === null) return;
    this.context.output.flush();
    const { exitCode, stdout } = runProgram(real, this.options.words);
    // The JDK's jps also lists the processes that the scripts of `kts shims` have started.
    const pidOf = (line: string) => line.split(' ')[0];
    const listed = new Set(lines.map(pidOf));
    for (const line of stdout.match(/.+/g) ?? []) if (!listed.has(pidOf(line))) this.print(line);
    this.exitCode = exitCode;
  }
}
