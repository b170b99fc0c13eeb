/** Decides whether a command decodes records. No schema code is loaded unless a registry or a schema file is given. */

import { type RecordDecoder, type RecordView, seemsToHaveSchema } from '../../admin/records/record-view.ts';
import { KtsError } from '../../base/kts-error.ts';
import { printable } from '../../base/printable.ts';
import type { CommandContext } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { selectedProfile } from '../connection/profiles.ts';
import { registryOptions } from '../connection/registry.ts';
import { commandLineProperties } from '../connection/target.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { printBesideSpinner } from '../progress.ts';
import { rejectSchemaOptions } from './framing.ts';

type RecordCallback<Result> = (record: RecordView, partition: number, topic: string) => Result;

export const DECODING_HINT =
  'these values seem to have a schema; decode them with --schema-registry URL or --value-schema FILE';
const PARTS = ['key', 'value'] as const;

/** Returns the decoder that the options, the environment or the profile select, if any. */
export async function recordDecoder(
  context: CommandContext,
  options: ParsedOptions,
  hasRawKeys = false,
): Promise<RecordDecoder | undefined> {
  if (context.mode === 'strict' || options.row('value-schema') === undefined) return undefined;
  for (const part of PARTS) if (!options.has(`${part}-schema`)) rejectSchemaOptions(options, part);
  const fileOption = PARTS.map((part) => `${part}-schema`).find((name) => options.has(name));
  if (options.has('no-decode')) {
    if (fileOption !== undefined) throw usageError(`--no-decode cannot be combined with --${fileOption}`);
    return undefined;
  }
  const isRequested = fileOption !== undefined || options.has('schema-registry') || options.has('decode');
  // A client file often names a registry for other programs. That alone must not change the bytes that a script reads.
  const isConfigured =
    context.env['KTS_SCHEMA_REGISTRY'] || selectedProfile(context, { isRequired: false })?.schemaRegistry;
  if (!isRequested && !isConfigured && !context.output.outIsTerminal) return undefined;
  // The brokers need these properties too, so an error in them ends the command.
  await commandLineProperties(context);
  try {
    const registry = await registryOptions(context);
    if (registry === undefined && fileOption === undefined) return undefined;
    const { optionDecoder } = await import('./decoder.ts');
    return await optionDecoder(context, options, registry, hasRawKeys);
  } catch (error) {
    // Client files often have registry settings for other programs. Those must not prevent reading records.
    if (isRequested || !(error instanceof KtsError) || error instanceof CommandError) throw error;
    context.output.err(`kts: records are not decoded: ${printable(error.message)}\n`);
    return undefined;
  }
}

export const KEY_DECODING_HINT =
  'the keys seem to have a schema; decode them with --schema-registry URL or --key-schema FILE';

/** A command that writes to a pipe or a file checks only this many records, so that it stays fast. */
const PIPED_SAMPLE = 1_000;

/**
 * Explains, once, how to read the records that were printed on a terminal or filtered as bytes for lack of a schema.
 */
export class DecodingHint {
  readonly #context: CommandContext;
  readonly #isFiltered: boolean;
  #recordsLeft = 0;
  #hint: string | undefined;

  /** `isFiltered` is set if a filter tests keys or values. */
  constructor(context: CommandContext, options: ParsedOptions, decoder: RecordDecoder | undefined, isFiltered = false) {
    this.#context = context;
    this.#isFiltered = isFiltered;
    if (options.row('no-decode') === undefined || options.has('no-decode') || decoder !== undefined) return;
    if (context.output.outIsTerminal) this.#recordsLeft = Number.POSITIVE_INFINITY;
    else if (isFiltered) this.#recordsLeft = PIPED_SAMPLE;
  }

  watch<Result>(use: RecordCallback<Result>): RecordCallback<Result> {
    if (this.#recordsLeft === 0) return use;
    return (record, partition, topic) => {
      if (this.#recordsLeft > 0) this.#check(record);
      return use(record, partition, topic);
    };
  }

  #check(record: RecordView): void {
    if (seemsToHaveSchema(record.value)) this.#hint = DECODING_HINT;
    else if (this.#isFiltered && seemsToHaveSchema(record.key)) this.#hint = KEY_DECODING_HINT;
    this.#recordsLeft = this.#hint === undefined ? this.#recordsLeft - 1 : 0;
  }

  print(): void {
    if (this.#hint !== undefined) printBesideSpinner(this.#context, `kts: ${this.#hint}`);
    this.#hint = undefined;
  }
}
