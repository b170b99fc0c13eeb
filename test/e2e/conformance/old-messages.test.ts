/** Kafka's dump-log finds the same records in a segment from before Kafka 0.11 and in its converted form. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { upgradeOldSegments } from '../../../src/storage/recovery/old-segments.ts';
import { OLD_MESSAGES } from '../../protocol/old-messages.ts';
import { logConfig, removeDirectory, temporaryDirectory, testContext } from '../../storage/support.ts';
import { KAFKA_JARS, kafkaOk } from './support/tools.ts';

const NAME = '00000000000000000000';
const recordsIn = (text: string) =>
  [...text.matchAll(/^\| offset: (\d+) \w+: (-?\d+) .*?((?: key: \S+)?(?: payload: .*)?)$/gm)].map((found) =>
    found.slice(1),
  );

it.skipIf(KAFKA_JARS === undefined)('Kafka reads the same records before and after the conversion', async () => {
  const directory = temporaryDirectory();
  try {
    const [old, today] = ['old', 'today'].map((name) => path.join(directory, name)) as [string, string];
    for (const each of [old, today]) {
      fs.mkdirSync(each);
      fs.writeFileSync(path.join(each, `${NAME}.log`), Buffer.concat(OLD_MESSAGES.map(({ bytes }) => bytes)));
    }
    await upgradeOldSegments(testContext(), { path: today, config: logConfig({ indexIntervalBytes: 200 }) });
    const files = ['.log', '.index', '.timeindex'].map((suffix) => path.join(today, NAME + suffix));
    const text = await kafkaOk('dump-log', [
      '--print-data-log',
      '--files',
      [path.join(old, `${NAME}.log`), ...files].join(),
    ]);
    const [before, after] = text.split(`Dumping ${files[0]}`) as [string, string];
    expect(recordsIn(before)).toHaveLength(OLD_MESSAGES.flatMap(({ records }) => records).length);
    expect(recordsIn(after)).toEqual(recordsIn(before));
    expect(after).toMatch(/magic: 2/);
    expect(text).not.toMatch(/magic: 2.*isvalid: false|mismatch|out of order|not found/i);
  } finally {
    removeDirectory(directory);
  }
});
