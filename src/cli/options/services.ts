/** The options of the commands that run an HTTP service beside a cluster. `commands/shared/service-options.ts` applies them. */
import { BROKERS, COMMAND_CONFIG, flag, type OptionRow, VERSION, value } from './table.ts';

const FILE = { ktsOnly: true, type: 'file' } as const;

export const SERVICE_HOST = value('--host', 'ADDRESS', 'the address to listen on (default: 127.0.0.1)', {
  ktsOnly: true,
});

/** The rows after a service's own options. */
export const SERVICE_OPTIONS: readonly OptionRow[] = [
  value('--users', 'FILE', 'require basic authentication; each line of the file is USER: PASSWORD', FILE),
  value('--tls-cert', 'FILE', 'serve HTTPS with this certificate chain in PEM format', FILE),
  value('--tls-key', 'FILE', 'the private key of --tls-cert, in PEM format', FILE),
  value('--override', 'KEY=VALUE', 'set a property of the configuration; may be repeated', {
    ktsOnly: true,
    many: true,
  }),
  flag('-daemon', 'run in the background', { ktsOnly: 'wrapper' }),
  BROKERS,
  COMMAND_CONFIG,
  flag('--help', 'show this help', { ktsOnly: 'wrapper' }),
  VERSION,
];
