/** Starts and stops the flows of a planned agent. */
import { waitAtMost } from '../../../client/wait-at-most.ts';
import type { AgentHost, RunningSource } from './components.ts';
import { EventDelivery } from './delivery.ts';
import type { AgentPlan, Flow } from './plan.ts';

/** How long a stopping agent waits for Kafka to acknowledge the events that it has read. */
const DRAIN_MS = 5_000;

export interface RunningAgent {
  stop(): Promise<void>;
}

export function describeFlow({ name, source, pipeline }: Flow): string {
  return `${name}: ${source.description} -> ${pipeline.sinks.map((sink) => sink.description).join('; ')}`;
}

/** Starts all sources, or none. `fail` receives an error after which the caller must stop the agent. */
export async function startAgent(
  plan: AgentPlan,
  host: AgentHost,
  fail: (error: unknown) => void,
): Promise<RunningAgent> {
  const sources: RunningSource[] = [];
  const deliveries: EventDelivery[] = [];
  const stop = async (): Promise<void> => {
    const stopped = Promise.allSettled(sources.map((source) => source.stop()));
    await waitAtMost(host.runtime.timers, DRAIN_MS, stopped);
    await Promise.all(deliveries.map((delivery) => delivery.close(0)));
    const outcomes = await stopped;
    for (const sink of plan.flows.flatMap(({ pipeline }) => pipeline.sinks)) if (sink.kind === 'local') sink.close?.();
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
  };
  try {
    for (const flow of plan.flows) {
      const { name, source, pipeline } = flow;
      const delivery = new EventDelivery(name, pipeline, host);
      deliveries.push(delivery);
      sources.push(await source.start({ delivery, fail }));
      host.log.info(`Started ${describeFlow(flow)}`);
    }
  } catch (error) {
    await stop();
    throw error;
  }
  return { stop };
}
