/** The options of `completion`, which has no Kafka equivalent. */
import { flag, HELP, tool, VERSION } from '../../cli/options/table.ts';

export const completionTable = tool({
  name: 'completion',
  parser: 'joptsimple',
  group: 'Setup',
  summary: 'print a completion script for bash, zsh or fish',
  word: { name: 'bash|zsh|fish|powershell', help: 'the shell', isCheckedByCommand: true },
  options: [
    flag('--candidates', 'print the completions for the last argument after --; used by the scripts', {
      ktsOnly: true,
    }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'for bash, add this to ~/.bashrc', line: 'source <(kts completion bash)' },
    { what: 'for zsh, add this to ~/.zshrc after compinit', line: 'source <(kts completion zsh)' },
    { what: 'for fish, run this once', line: 'kts completion fish > ~/.config/fish/completions/kts.fish' },
    {
      what: 'for PowerShell, add this to $PROFILE',
      line: 'kts completion powershell | Out-String | Invoke-Expression',
    },
  ],
});
