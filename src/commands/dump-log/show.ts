/** Shows files in default mode: the records of logs and snapshots, and the entries of all other files as rows. */

import type { CommandContext } from '../../console/command.ts';
import { BulkOutput } from '../../console/consumer/bulk-output.ts';
import { draw } from '../../console/output.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { paints } from '../../console/show/paint.ts';
import type { Format } from '../../console/show/shown.ts';
import { decoderOf, decoderOfTopic, namesDecoder } from './decoder.ts';
import { DumpFiles, type DumpWorld } from './dump-files.ts';
import { dumpRecords } from './dump-records.ts';
import { partitionOf } from './find-files.ts';
import { recordView } from './record-view.ts';
import { rowOf, rowView } from './row-view.ts';
import { Selection } from './selection.ts';

export interface ShownDump {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly format: Format;
  readonly world: DumpWorld;
}

/** Returns false when a file was damaged. */
export async function dumpShown(paths: readonly string[], dump: ShownDump): Promise<boolean> {
  const { options, format } = dump;
  const hasRecords = (path: string) => /\.(?:log|checkpoint)$/.test(path) && !options.has('batches');
  const others = paths.filter((path) => !hasRecords(path));
  const areSound = others.length === 0 || format === 'text' || (await showRows(others, { ...dump, format }));
  const logs = paths.filter(hasRecords);
  return logs.length === 0 ? areSound : (await showRecords(logs, dump)) && areSound;
}

async function tableSettings({ output, terminal, options }: CommandContext) {
  return {
    paint: await paints(output.colour),
    columns: output.outIsTerminal ? terminal?.columns : undefined,
    isRawCsv: options?.has('raw-csv'),
  };
}

async function showRecords(paths: readonly string[], { context, options, format, world }: ShownDump): Promise<boolean> {
  let isWhole = true;
  const topics = new Set(paths.map((path) => partitionOf(path)?.topic));
  const { runtime, output } = context;
  const given = namesDecoder(options) ? await decoderOf(options, false) : undefined;
  await dumpRecords(paths, {
    files: runtime.files,
    selection: new Selection(options, runtime.clock.nowMs()),
    view: recordView(format, new BulkOutput(output), { ...(await tableSettings(context)), hasTitles: topics.size > 1 }),
    maxBytes: options.integerOrDefault('max-bytes'),
    decoderOf: async (topic) => given ?? decoderOfTopic(topic),
    damaged: (message) => {
      isWhole = false;
      world.err(`kts: ${message}\n`);
    },
  });
  return isWhole;
}

async function showRows(
  paths: readonly string[],
  { context, options, format, world }: ShownDump & { readonly format: Exclude<Format, 'text'> },
): Promise<boolean> {
  const put = format === 'table' ? (text: string) => draw(context.output, text) : world.out;
  const rows = rowView(format, put, await tableSettings(context));
  let line = '';
  const out = (text: string): void => {
    line += text;
    if (!text.endsWith('\n')) return;
    const row = rowOf(line.trimEnd());
    line = '';
    if (row !== undefined) rows.show(row);
  };
  const files = new DumpFiles(
    { ...world, out },
    {
      decoder: () => decoderOf(options, false),
      printsRecords: false,
      isDeep: false,
      withoutMetadata: false,
      sanityOnly: false,
      verifyOnly: false,
      maxBytes: () => options.integerOrDefault('max-bytes'),
      maxMessageSize: () => options.integerOrDefault('max-message-size'),
    },
  );
  for (const path of paths) {
    await files.dump(path);
    rows.flush();
  }
  return files.finish();
}
