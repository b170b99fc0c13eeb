import { expect, it } from 'vitest';
import { jsonHint } from '../../../src/console/files/json-file.ts';
import { scanJson } from '../../../src/console/files/json-scanner.ts';

const GENERATED = `Current partition replica assignment
{"version":1,"partitions":[]}

Proposed partition reassignment configuration
{"version":1,"partitions":[]}
`;

it.each([
  [GENERATED, "the plan is only what stands below 'Proposed partition reassignment configuration'"],
  ['{“partitions”: []}', '“ comes from a word processor; JSON has plain quotation marks: "'],
  ["{'partitions': []}", 'JSON has double quotation marks: "'],
  ['{"partitions": [1, 2,\n]}', 'there is a comma too many before the ]'],
  ['{"partitions": [],}', 'there is a comma too many before the }'],
  ['// moves\n{"partitions": []}', 'JSON has no comments'],
  ['# moves\n{"partitions": []}', 'JSON has no comments'],
  ['```json\n{}\n```', 'lines of ``` do not belong to it'],
  ['{"partitions": [', 'its end is missing'],
  ['{"partitions": [1 2]}', undefined],
  ['', undefined],
])('%j', (text, hint) => {
  const end = scanJson(text);
  expect(jsonHint(text, typeof end === 'number' ? end : end.at)).toBe(hint);
});
