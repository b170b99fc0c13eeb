/** `delegation-tokens`: the options of kafka-delegation-tokens.sh. */
import { BOOTSTRAP, COMMAND_CONFIG, flag, HELP, maybe, OUTPUT, tool, VERSION } from '../../console/options/table.ts';

export const delegationTokensTable = tool({
  name: 'delegation-tokens',
  parser: 'joptsimple',
  summary: 'give tokens to programs that have no credentials of their own, and take them back',
  options: [
    flag('--create', 'make a token'),
    flag('--renew', 'let a token live longer'),
    flag('--expire', 'end a token, at once or after a while'),
    flag('--describe', 'list tokens'),
    maybe('--owner-principal', 'User:NAME', 'whose tokens (default: your own); may be repeated', { many: true }),
    maybe('--renewer-principal', 'User:NAME', 'who else may renew the new token; may be repeated', { many: true }),
    maybe('--max-life-time-period', 'MS', 'how long the new token may live in all; -1 means as long as brokers allow', {
      type: 'int64',
    }),
    maybe('--renew-time-period', 'MS', 'for how long; -1 means as brokers do by default', { type: 'int64' }),
    maybe('--expiry-time-period', 'MS', 'after how long it ends; -1 means at once', { type: 'int64' }),
    maybe('--hmac', 'HMAC', 'the secret of the token, as --create and --describe print it'),
    OUTPUT,
    BOOTSTRAP,
    { ...COMMAND_CONFIG, required: true },
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'a token for a job', line: 'kts delegation-tokens --create --renewer-principal User:jobs' },
    { what: 'which there are', line: 'kts delegation-tokens --describe' },
  ],
});
