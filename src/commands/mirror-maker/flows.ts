/** The clients, flows and heartbeats of one process. The process fails only if no flow can start. */
import { FlowRunner } from '../../addons/mirror/mirror-maker/flow-runner.ts';
import { emitHeartbeats } from '../../addons/mirror/mirror-maker/heartbeats.ts';
import type { MirrorMakerPlan } from '../../addons/mirror/mirror-maker/plan.ts';
import { reasonOf, WARNING } from '../../addons/mirror/problems.ts';
import type { MirrorOptions } from '../../addons/mirror/settings.ts';
import { addressText } from '../../base/address-text.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { Logger } from '../../base/logger.ts';
import { counted } from '../../base/plural.ts';
import type { CommandContext, StopReason } from '../../cli/command.ts';
import { connect } from '../../cli/connection/connect.ts';
import { type ProducerPlan, producerPlan } from '../../cli/producer/producer-settings.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { waitAtMost } from '../../client/wait-at-most.ts';

/** How long a stop waits for the last commits. */
const STOP_MS = 5_000;

function labelled(label: string, error: unknown): unknown {
  if (!(error instanceof KtsError)) return error;
  return new KtsError(`${label}: ${error.message}`, {
    hint: error.exitCode === EXIT.unreachable ? 'check the bootstrap.servers of both clusters in the file' : error.hint,
    exitCode: error.exitCode,
    cause: error,
  });
}

async function validate(
  context: CommandContext,
  alias: string,
  properties: ReadonlyMap<string, string>,
): Promise<ProducerPlan> {
  try {
    return await producerPlan(context, properties);
  } catch (error) {
    throw labelled(`cluster ${alias}`, error);
  }
}

export class Flows {
  readonly #context: CommandContext;
  readonly #log: Logger;
  readonly #clients: ClusterClient[] = [];
  readonly #runners = new Map<string, FlowRunner>();
  readonly #heartbeats: (() => Promise<void>)[] = [];
  readonly #stop = new AbortController();

  private constructor(context: CommandContext, log: Logger) {
    this.#context = context;
    this.#log = log;
  }

  /** Validates the client properties. Nothing connects before `run`. */
  static async open(
    context: CommandContext,
    plan: MirrorMakerPlan,
    log: Logger,
    { appends, resumes }: Pick<MirrorOptions, 'appends' | 'resumes'>,
  ): Promise<Flows> {
    const flows = new Flows(context, log);
    const checked = new Map<string, ProducerPlan>();
    const open = async (alias: string, properties: ReadonlyMap<string, string>) => {
      // Equal properties are validated once, so that their warnings are not repeated.
      const key = JSON.stringify([...properties].sort());
      const found = checked.get(key) ?? (await validate(context, alias, properties));
      checked.set(key, found);
      const bootstrap = properties.get('bootstrap.servers') as string;
      context.addressSources?.set(bootstrap, { addresses: bootstrap, origin: `${alias}.bootstrap.servers` });
      const cluster = connect(context, { bootstrap, clientId: 'kts-mirror', checked: found.checked, isQuiet: true });
      flows.#clients.push(cluster);
      const { batchBytes: _, ...producer } = found.settings;
      return { cluster, producer };
    };
    for (const { label, sourceAlias, targetAlias, options, ...properties } of plan.flows) {
      const { cluster: source } = await open(sourceAlias, properties.source);
      const { cluster: target, producer } = await open(targetAlias, properties.target);
      const more = {
        source,
        target,
        producer,
        resumes,
        appends: appends || options.appends,
        report: flows.#reporter(label),
      };
      flows.#runners.set(label, new FlowRunner({ ...options, ...more }));
    }
    for (const heartbeat of plan.heartbeats) {
      const { cluster } = await open(heartbeat.targetAlias, heartbeat.target);
      flows.#heartbeats.push(() =>
        emitHeartbeats(cluster, heartbeat, flows.#reporter(heartbeat.label), flows.#stop.signal),
      );
    }
    return flows;
  }

  #reporter(label: string): (line: string) => void {
    return (line) =>
      line.startsWith(WARNING)
        ? this.#log.warn(`${label}: ${line.slice(WARNING.length)}`)
        : this.#log.info(`${label}: ${line}`);
  }

  /** Returns undefined if all flows were cut over. */
  async run(metricsAddress: string | undefined, onStarted: () => void): Promise<StopReason | undefined> {
    const metrics = metricsAddress === undefined ? undefined : await this.#serve(metricsAddress);
    const stopped = new Promise((resolve) => this.#stop.signal.addEventListener('abort', resolve));
    let reason: StopReason | undefined;
    const release = this.#context.onStop((why) => {
      reason = why;
      this.#stop.abort();
    });
    const errors: unknown[] = [];
    const failed = new Set<string>();
    let hasStarted = false;
    const running = Array.from(this.#runners, async ([label, runner]) => {
      try {
        const phase = await runner.run({
          onStarted: () => {
            hasStarted = true;
            onStarted();
          },
          // A wrong address must end the start, but one cluster's failure must not stop the flows of the others.
          onFailedStart: (error) => {
            if (!hasStarted && failed.add(label).size === this.#runners.size) throw error;
          },
        });
        const copied = counted(runner.mirror.totals.records, 'record');
        this.#log.info(`${label}: ${phase === 'cut-over' ? 'cut over' : 'stopped'} after copying ${copied}`);
      } catch (error) {
        if (!this.#stop.signal.aborted) errors.push(labelled(label, error));
        else this.#log.warn(`${label}: ${reasonOf(error)}`);
        this.#stop.abort();
      }
    });
    for (const emit of this.#heartbeats) void emit();
    if (running.length === 0) onStarted();
    await (running.length === 0 ? stopped : Promise.race([stopped, Promise.all(running)]));
    for (const runner of this.#runners.values()) runner.stop();
    const runners = [...this.#runners.values()];
    const committing = running.filter((_, at) => runners[at]?.mirror.session !== undefined);
    await waitAtMost(this.#context.runtime.timers, STOP_MS, Promise.all(committing));
    for (const [label, { mirror }] of this.#runners)
      if (mirror.session) this.#log.warn(`${label}: the target does not respond, so the last records stay uncommitted`);
    release();
    await metrics?.close();
    if (errors.length > 0) throw errors[0];
    return reason;
  }

  async #serve(address: string): Promise<{ close(): Promise<void> }> {
    const { serveMetrics } = await import('../shared/serve-metrics.ts');
    const { mirrorExposition } = await import('../shared/mirror-metrics.ts');
    const mirrors = () => Array.from(this.#runners, ([flow, { mirror }]) => ({ flow, mirror }));
    const exposition = mirrorExposition(mirrors, this.#context.runtime, (line) => this.#log.warn(line));
    const listener = await serveMetrics(address, () => exposition.text());
    this.#log.info(`metrics: http://${addressText(listener)}/metrics`);
    return listener;
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
    for (const client of this.#clients) client.close();
  }
}
