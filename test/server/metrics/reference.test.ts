/** docs/reference/metrics.md is generated from the metric rows. Run with `-u` to regenerate it. */
import { expect, it } from 'vitest';
import { WORKER_METRICS } from '../../../src/addons/connect/rest/metrics.ts';
import { MIRROR_METRICS } from '../../../src/commands/shared/mirror-metrics.ts';
import { NODE_METRICS } from '../../../src/server/metrics/node-metrics.ts';

const TOTAL_NOTE = '. The series without a topic is the total.';

it('docs/reference/metrics.md is up to date', async () => {
  const head = [
    '# Metrics',
    '',
    'Every metric that a node, a Connect worker or a mirror exposes to Prometheus. [Monitoring](../guides/operate/monitoring.md) explains how to enable the endpoint.',
    'Names in the same row are aliases of one metric, so that dashboards built on different exporter rules all work.',
    'A metric that is described as "per topic and in total" has a series without a topic for the total.',
    '',
    'This page is generated from the rows of the metrics by `npx vitest run test/server/metrics/reference.test.ts -u`.',
  ];
  const groups = [...NODE_METRICS, ...WORKER_METRICS, ...MIRROR_METRICS].flatMap(({ title, metrics }) => [
    '',
    `## ${title}`,
    '',
    '| Name | Labels | Description |',
    '|---|---|---|',
    ...metrics.map(
      ({ names, labels, help }) =>
        `| ${names.join('<br>')} | ${labels.join(', ')} | ${help.replace(TOTAL_NOTE, ' and in total.')} |`,
    ),
  ]);
  await expect(`${[...head, ...groups].join('\n')}\n`).toMatchFileSnapshot('../../../docs/reference/metrics.md');
});
