/** Runs the loop of a source, and lets `stop` interrupt its pauses. */
import { causeText } from '../../../../base/logger.ts';
import type { AgentHost, RunningSource, SourceContext } from '../components.ts';

/** An error in `loop` stops the agent. `interrupt` ends whatever else the loop may be waiting for. */
export function runLoop(
  name: string,
  host: AgentHost,
  { fail }: SourceContext,
  loop: (signal: AbortSignal) => Promise<void>,
  interrupt?: () => void,
): RunningSource {
  const controller = new AbortController();
  const { signal } = controller;
  const ended = loop(signal).catch((error) =>
    signal.aborted ? host.log.warn(`${name}: ${causeText(error)}`) : fail(error),
  );
  return {
    stop: () => {
      controller.abort();
      interrupt?.();
      return ended;
    },
  };
}
