/** docs/reference/metrics.md is written from the rows. `-u` writes it anew. */
import { expect, it } from 'vitest';
import { NODE_METRICS } from '../../../src/server/metrics/node-metrics.ts';

it('docs/reference/metrics.md shows the rows', async () => {
  const head = [
    '# The metrics of a node',
    '',
    'Written from `src/server/metrics` by `npx vitest run test/server/metrics/documented.test.ts -u`. [Watching a node](watching.md)',
    'says how they are served. Names below each other are the same metric, for boards that know it by either.',
  ];
  const groups = NODE_METRICS.flatMap(({ title, metrics }) => [
    '',
    `## ${title}`,
    '',
    '| name | labels | what it tells |',
    '|---|---|---|',
    ...metrics.map(({ names, labels, help }) => `| ${names.join('<br>')} | ${labels.join(', ')} | ${help} |`),
  ]);
  await expect(`${[...head, ...groups].join('\n')}\n`).toMatchFileSnapshot('../../../docs/reference/metrics.md');
});
