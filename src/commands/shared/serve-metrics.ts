/** Serves the metrics of a long-running command in Prometheus' text format, at the address of its --metrics option. */
import { causeText } from '../../base/logger.ts';
import { PROMETHEUS_TYPE } from '../../base/prometheus-text.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { type HttpReply, startMetricsServer } from '../../http/metrics-server.ts';
import type { ListenerHandle } from '../../runtime/runtime.ts';

export async function serveMetrics(
  address: string,
  text: () => HttpReply['body'] | undefined,
): Promise<ListenerHandle> {
  const [, host = 'localhost', port] = /^(?:\[?(.*?)\]?:)?(\d{1,5})$/.exec(address) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    throw usageError(`invalid address '${address}' for --metrics`, 'use PORT or HOST:PORT, such as 0.0.0.0:9405');
  }
  try {
    return await startMetricsServer({ host, port: Number(port) }, (path) => {
      const body = path === '/metrics' ? text() : undefined;
      if (body === undefined)
        return { status: 404, contentType: PROMETHEUS_TYPE, body: 'the metrics are at /metrics\n' };
      return { status: 200, contentType: PROMETHEUS_TYPE, body };
    });
  } catch (cause) {
    const hint = 'choose another address for --metrics';
    throw new CommandError(`cannot serve metrics at ${address}: ${causeText(cause)}`, { stage: 'start', hint, cause });
  }
}
