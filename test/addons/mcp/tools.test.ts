import { expect, it } from 'vitest';
import { presentFinding } from '../../../src/addons/mcp/tools.ts';
import { reader, setUp, topicOf, up } from '../diagnosis/support.ts';

it('counts all held-back groups but names only ten, so that every finding fits into the result', async () => {
  const groups = Array.from({ length: 30 }, (_, at) => reader(`g${at}`, 5));
  const topics = [topicOf('t', { leader: -1, replicas: [2], isr: [2] })];
  const { findings } = await setUp().diagnoseAfter(1, { brokers: up(2), topics, groups });
  const symptoms = findings.flatMap((finding) => presentFinding(finding).symptoms);
  expect(symptoms.at(-1)).toMatchObject({ count: 30, groups: Array(10).fill(expect.any(String)) });
});
