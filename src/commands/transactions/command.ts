/** `kts transactions`: kafka-transactions.sh. */
import { Command, type StrictFailure } from '../../cli/command.ts';
import type { CommandError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { OptionError } from '../../cli/parser/option-error.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { Coordinators } from '../../client/cluster/coordinator.ts';
import { runAbort } from './abort.ts';
import { describe } from './describe.ts';
import { transactionsTable } from './options.ts';
import { showTable, type TransactionTable, tableLines } from './show.ts';

interface Result {
  readonly table?: TransactionTable;
  readonly lines: readonly string[];
  /** The result of a change. */
  readonly data?: unknown;
}

export default class Transactions extends Command<Result> {
  static readonly table = transactionsTable;

  static strictFailure({ cause, strictText, exception }: CommandError): StrictFailure {
    if (cause instanceof OptionError) return { err: `kafka-transactions.sh: error: ${strictText}\n`, exitCode: 1 };
    const isFile = exception === 'java.nio.file.NoSuchFileException';
    const text = `Failed to load admin client properties: ${strictText}. Enable debug logging for additional detail.`;
    return { err: `${isFile ? text : strictText}\n`, exitCode: 1 };
  }

  async run(): Promise<Result> {
    const { context, options } = this;
    const cluster = await connectAdmin(context, options, 'argument --bootstrap-server is required');
    const client = { cluster, coordinators: new Coordinators(cluster, 'transaction') };
    try {
      const table = await describe(client, this);
      if (table !== undefined) return { table, lines: tableLines(table) };
      const mode = { isStrict: this.strict, isDryRun: !this.strict && options.has('dry-run') };
      return await runAbort(client, options, mode);
    } finally {
      cluster.close();
    }
  }

  render({ lines }: Result): void {
    for (const line of lines) this.print(line);
  }

  override async show({ table, data }: Result): Promise<Shown> {
    return table === undefined ? { data, sheets: [] } : showTable(table);
  }
}
