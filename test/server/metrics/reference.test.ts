/** docs/reference/metrics.md is generated from the metric rows. Run with `-u` to regenerate it. */
import { expect, it } from 'vitest';
import { NODE_METRICS } from '../../../src/server/metrics/node-metrics.ts';

it('docs/reference/metrics.md is up to date', async () => {
  const head = [
    '# Metrics',
    '',
    'Every metric that a node exposes to Prometheus. [Monitoring](../guides/operate/monitoring.md) explains how to enable the endpoint.',
    'Names in the same row are aliases of one metric, so that dashboards built on different exporter rules all work.',
    '',
    'This page is generated from `src/server/metrics` by `npx vitest run test/server/metrics/reference.test.ts -u`.',
  ];
  const groups = NODE_METRICS.flatMap(({ title, metrics }) => [
    '',
    `## ${title}`,
    '',
    '| Name | Labels | Description |',
    '|---|---|---|',
    ...metrics.map(({ names, labels, help }) => `| ${names.join('<br>')} | ${labels.join(', ')} | ${help} |`),
  ]);
  await expect(`${[...head, ...groups].join('\n')}\n`).toMatchFileSnapshot('../../../docs/reference/metrics.md');
});
