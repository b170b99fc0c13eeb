/** `kts cluster`: kafka-cluster.sh, plus subcommands that run a multi-node cluster locally or on several hosts. */

import { Command, type StrictFailure } from '../../cli/command.ts';
import { type CommandError, withException } from '../../cli/command-error.ts';
import { timeoutText } from '../../cli/errors/java-exceptions.ts';
import { reportGaps } from '../../cli/errors/report-gaps.ts';
import { OptionError } from '../../cli/parser/option-error.ts';
import type { Shown } from '../../cli/show/shown.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { errorRow } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { apiVersions, clusterId, listEndpoints, unregister } from './kafka-cluster.ts';
import type { ClusterResult } from './node-commands.ts';
import { clusterTable } from './options.ts';

export default class Cluster extends Command<ClusterResult> {
  static readonly table = clusterTable;

  static strictFailure(error: CommandError): StrictFailure {
    const { cause } = error;
    if (cause instanceof OptionError) return { err: `kafka-cluster: error: ${error.strictText}\n`, exitCode: 1 };
    if (cause instanceof KafkaError) {
      const name = errorRow(cause.code).exception;
      return { err: `org.apache.kafka.common.errors.${name}: ${cause.message}\n`, exitCode: 1 };
    }
    if (cause instanceof UnreachableError) return { err: `${timeoutText(cause)}\n`, exitCode: 1 };
    return { err: `${withException(error)}\n`, exitCode: 1 };
  }

  async run(): Promise<ClusterResult> {
    const result = await this.#dispatch();
    this.exitCode = result.exitCode ?? 0;
    if (['status', 'memory'].includes(this.options.subcommand ?? '')) reportGaps(this, result.gaps ?? []);
    return result;
  }

  async #dispatch(): Promise<ClusterResult> {
    const { context, options } = this;
    switch (options.subcommand) {
      case 'cluster-id':
        return clusterId(context, options);
      case 'unregister':
        return unregister(context, options, 'broker');
      case 'unregister-controller':
        return unregister(context, options, 'controller');
      case 'api-versions':
        return apiVersions(context, options);
      case 'list-endpoints':
        return listEndpoints(context, options);
      case 'memory':
        return (await import('./memory.ts')).clusterMemory(context, options);
      case 'silence':
      case 'silences':
      case 'unsilence':
        return (await import('./silences.ts')).runSilenceCommand(context, options);
      default:
        return (await import('./node-commands.ts')).runNodeCommand(context, options);
    }
  }

  override async show({ shown }: ClusterResult): Promise<Shown> {
    return shown;
  }

  render({ lines = [], text = '', notice }: ClusterResult): void {
    for (const line of lines) this.print(line);
    if (text !== '') this.context.output.out(text);
    if (notice !== undefined) this.report(notice);
  }
}
