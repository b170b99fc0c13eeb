/** Renders the help of plugin commands in the layout of the built-in ones. */
import type { Command, Interfaces } from '@oclif/core';
import { KtsHelp, ToolHelp } from '../oclif/help.ts';

class PluginCommandHelp extends ToolHelp {
  override section(header: string, body: Parameters<ToolHelp['section']>[1]): string {
    return super.section(header === 'FLAGS' ? 'OPTIONS' : header, body);
  }

  /** The first line of a description without a summary is already the heading of the page. */
  protected override description(): string | undefined {
    const { summary, description = '' } = this.command;
    return this.wrap((summary ? description : description.replace(/^.*/, '')).trim()) || undefined;
  }

  protected override defaultUsage(): string {
    const args = Object.values(this.command.args ?? {}).filter(({ hidden }) => !hidden);
    return ['[OPTIONS]', ...args.map((arg) => this.arg(arg))].join(' ');
  }

  protected override args(args: Parameters<ToolHelp['args']>[0]) {
    return super.args(args.map((arg) => ({ ...arg, name: arg.name.toUpperCase() })));
  }

  protected override flagHelpLabel(flag: Command.Flag.Any): string {
    const long = flag.type === 'boolean' && flag.allowNo ? `--[no-]${flag.name}` : `--${flag.name}`;
    const label = flag.helpLabel ?? (flag.char ? `-${flag.char}, ${long}` : long);
    return flag.type === 'option' ? `${label} ${flag.helpValue ?? 'VALUE'}` : label;
  }

  /** Expands templates such as `<%= config.bin %>` first, because wrapping would break them. */
  protected override examples(examples: Command.Example[] | undefined): string | undefined {
    const expanded = [examples ?? []].flat().map((example) => {
      if (typeof example === 'string') return example;
      return { command: this.render(example.command), description: this.render(example.description) };
    });
    return super.examples(expanded);
  }
}

export class PluginHelp extends KtsHelp {
  protected override CommandHelpClass = PluginCommandHelp;

  /** Removes the shell prompt from the usage line, as on the page of a command. */
  protected override formatTopic(topic: Interfaces.Topic): string {
    return super.formatTopic(topic).replace(`$ ${this.config.bin} `, `${this.config.bin} `);
  }

  /** Returns the one-line description of a command or a topic. */
  summaryOf(id: string): string {
    const command = this.config.findCommand(id);
    const text = command?.summary ?? command?.description ?? this.config.findTopic(id)?.description ?? '';
    // Like `render`, but a template that is invalid or needs the command must not break the overview.
    return (text.split('\n')[0] as string).replaceAll('<%= config.bin %>', this.config.bin);
  }

  showOverview(names: readonly string[]): void {
    const rows = names.map((name): [string, string] => [name, this.summaryOf(name)]);
    if (rows.length > 0) this.showGroup('Plugins', rows);
  }

  async showPage(id: string): Promise<void> {
    const command = this.config.findCommand(id);
    if (command !== undefined) return this.showCommandHelp(command);
    return this.showTopicHelp(this.config.findTopic(id) ?? { name: id });
  }
}
