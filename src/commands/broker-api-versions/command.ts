/** `kts broker-api-versions`: kafka-broker-api-versions.sh. */

import { type BrokerApis, brokerApis } from '../../admin/cluster/broker-apis.ts';
import { EXIT } from '../../base/kts-error.ts';
import { apiLines, shownApis } from '../../cli/cluster/api-listing.ts';
import { Command, type StrictFailure } from '../../cli/command.ts';
import { CommandError } from '../../cli/command-error.ts';
import { connectAdmin } from '../../cli/connection/connect.ts';
import { bootstrapOf } from '../../cli/connection/target.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { brokerApiVersionsTable } from './options.ts';

export default class BrokerApiVersions extends Command<readonly BrokerApis[]> {
  static readonly table = brokerApiVersionsTable;
  static readonly canAlwaysWatch = true;

  async run(): Promise<readonly BrokerApis[]> {
    const { context, options } = this;
    const bootstrap = await bootstrapOf(context, options);
    const cluster = await connectAdmin(context, options);
    try {
      const brokers = await brokerApis(cluster);
      if (!this.strict && brokers.some(({ apis }) => apis instanceof Error)) this.exitCode = EXIT.partial;
      return brokers;
    } catch (error) {
      if (!this.strict || !(error instanceof UnreachableError || error instanceof KafkaError)) throw error;
      const addresses = bootstrap
        .split(',')
        .map((address, i) => `${address.trim()} (id: ${-1 - i} rack: null isFenced: false)`);
      const strictText = `Request METADATA failed on brokers [${addresses.join(', ')}]`;
      throw new CommandError(error.message, { stage: 'run', strictText });
    } finally {
      cluster.close();
    }
  }

  static strictFailure({ strictText }: CommandError): StrictFailure {
    return { err: `${strictText}\n`, exitCode: 1 };
  }

  render(brokers: readonly BrokerApis[]): void {
    for (const line of apiLines(brokers)) this.print(line);
  }

  override async show(brokers: readonly BrokerApis[]): Promise<Shown> {
    return shownApis(brokers, 'broker');
  }
}
