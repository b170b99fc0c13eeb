/** `kts mirror offsets`: reads offsets from arguments or from Spark's JSON, and prints them in the same form. */
import { type SourceOffset, type Translation, translateOffsets } from '../../addons/mirror/inspect/translate.ts';
import { isObject } from '../../base/is-object.ts';
import { EXIT } from '../../base/kts-error.ts';
import { usageError } from '../../cli/command-error.ts';
import { parseJson } from '../../cli/files/json-file.ts';
import { readText } from '../../cli/files/text-file.ts';
import { type Invocation, type Result, report } from './invocation.ts';

function fromWord(word: string): SourceOffset {
  const [, topic, partition, offset] = /^(.+):(\d{1,9}):(\d{1,15})$/.exec(word) ?? [];
  if (topic === undefined)
    throw usageError(`invalid offset '${word}'`, 'use TOPIC:PARTITION:OFFSET, such as orders:0:150');
  return { topic, partition: Number(partition), offset: Number(offset) };
}

async function fromFile({ context }: Invocation, path: string): Promise<SourceOffset[]> {
  const invalid = (what: string) =>
    usageError(`${path} ${what}`, 'use the form {"orders":{"0":150,"1":98}}, with offsets of -2 or greater');
  const topics = parseJson(context, await readText(context, path), path);
  if (!isObject(topics)) throw invalid('does not have a JSON object');
  return Object.entries(topics).flatMap(([topic, partitions]) => {
    if (!isObject(partitions)) throw invalid(`has no partitions for '${topic}'`);
    return Object.entries(partitions).map(([partition, offset]) => {
      const isValid =
        /^\d{1,9}$/.test(partition) && typeof offset === 'number' && Number.isSafeInteger(offset) && offset >= -2;
      if (!isValid) throw invalid(`has an invalid offset for partition '${partition}' of '${topic}'`);
      return { topic, partition: Number(partition), offset };
    });
  });
}

function sparkJson(translations: readonly Translation[]): string {
  const topics = Array.from(
    Map.groupBy(translations, ({ targetTopic }) => targetTopic),
    ([topic, list]) => [
      topic,
      Object.fromEntries(list.map(({ partition, targetOffset }) => [partition, targetOffset])),
    ],
  );
  return JSON.stringify(Object.fromEntries(topics));
}

function outputWarning({ copiedUntilMs }: Translation): string {
  const earlier =
    copiedUntilMs === null ? '' : `, or use offsets that were stored before ${new Date(copiedUntilMs).toISOString()}`;
  return `the target may lack records that the program has produced for these offsets; let the mirror catch up${earlier}`;
}

export async function offsets(invocation: Invocation): Promise<Result> {
  const { options, name, target } = invocation;
  const path = options.value('file');
  if (path !== undefined && options.words.length > 0)
    throw usageError('--file cannot be combined with offsets as arguments');
  const given = path === undefined ? options.words.map(fromWord) : await fromFile(invocation, path);
  if (given.length === 0) throw usageError('missing offsets', 'for example: kts mirror offsets orders:0:150');
  const data = await translateOffsets(target.cluster, name, given);
  const ahead = data.filter(({ isCopied }) => !isCopied);
  for (const { topic, partition, offset } of ahead)
    report(
      invocation,
      `the mirror has not reached offset ${offset} of ${topic}-${partition}, so the result is the end of the copy`,
    );
  const unconfirmed = data.find(({ hasOutput }) => !hasOutput);
  if (unconfirmed !== undefined) report(invocation, outputWarning(unconfirmed));
  const columns = [
    { head: 'TOPIC', key: 'topic' },
    { head: 'PARTITION', key: 'partition', right: true },
    { head: 'SOURCE', key: 'offset', right: true },
    { head: 'TARGET', key: 'targetOffset', right: true },
  ];
  const sheet = {
    columns,
    rows: data.map(({ topic, partition, offset, targetOffset }) => [topic, partition, offset, targetOffset]),
  };
  return {
    lines:
      path === undefined
        ? data.map(({ targetTopic, partition, targetOffset }) => `${targetTopic}:${partition}:${targetOffset}`)
        : [sparkJson(data)],
    shown: { data, sheets: path === undefined ? [sheet] : [], csv: sheet },
    exitCode: ahead.length === 0 && unconfirmed === undefined ? EXIT.ok : EXIT.partial,
  };
}
