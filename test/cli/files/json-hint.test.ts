import { expect, it } from 'vitest';
import { jsonHint } from '../../../src/cli/files/json-file.ts';
import { scanJson } from '../../../src/cli/files/json-scanner.ts';

const GENERATED = `Current partition replica assignment
{"version":1,"partitions":[]}

Proposed partition reassignment configuration
{"version":1,"partitions":[]}
`;

it.each([
  [GENERATED, "keep only the JSON below the line 'Proposed partition reassignment configuration'"],
  ['{“partitions”: []}', '“ is a typographic quote; JSON requires straight double quotes (")'],
  ["{'partitions': []}", 'JSON requires double quotes (")'],
  ['{"partitions": [1, 2,\n]}', 'remove the trailing comma before the ]'],
  ['{"partitions": [],}', 'remove the trailing comma before the }'],
  ['// moves\n{"partitions": []}', 'JSON does not allow comments'],
  ['# moves\n{"partitions": []}', 'JSON does not allow comments'],
  ['```json\n{}\n```', 'remove the Markdown code fences (```)'],
  ['{"partitions": [', 'the file is truncated'],
  ['{"partitions": [1 2]}', undefined],
  ['', undefined],
])('%j', (text, hint) => {
  const end = scanJson(text);
  expect(jsonHint(text, typeof end === 'number' ? end : end.at)).toBe(hint);
});
