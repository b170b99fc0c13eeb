/** `kts delegation-tokens`, the equivalent of kafka-delegation-tokens.sh. */

import { Command, type StrictFailure } from '../../cli/command.ts';
import type { CommandError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { failureText } from '../../cli/errors/java-exceptions.ts';
import { showsTimeZones } from '../../cli/show/format.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { type TokenResult, tokenOperation } from './actions.ts';
import { checkTokenOptions } from './check-options.ts';
import { delegationTokensTable } from './options.ts';
import { showTokens } from './show.ts';

interface Result extends TokenResult {
  readonly failure?: unknown;
}

export default class DelegationTokens extends Command<Result> {
  static readonly table = delegationTokensTable;

  static strictFailure(error: CommandError): StrictFailure {
    return { err: `${failureText(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<Result> {
    const { context, options } = this;
    const action = checkTokenOptions(context, options);
    const { calling, run, preview } = tokenOperation(action, options, this.strict, showsTimeZones(context));
    const cluster = await connectAdmin(context, options, '');
    try {
      if (preview !== undefined && options.has('dry-run')) return await preview(cluster);
      const { text, tokens } = await run(cluster);
      return { text: `${calling}\n${text}`, ...(tokens === undefined ? {} : { tokens }) };
    } catch (error) {
      if (!this.strict) throw error;
      // Kafka's tool has already printed its "Calling …" line at this point.
      return { text: `${calling}\n`, failure: error };
    } finally {
      cluster.close();
    }
  }

  render({ text, failure }: Result): void {
    // Kafka's tool prints no newline after a new expiry date.
    this.context.output.out(this.strict || text.endsWith('\n') ? text : `${text}\n`);
    if (failure !== undefined) throw failure;
  }

  override async show({ tokens }: Result): Promise<Shown | undefined> {
    return tokens === undefined ? undefined : showTokens(tokens);
  }
}
