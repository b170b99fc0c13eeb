/** Builds the consumer settings from the options of console-consumer, and validates them as Kafka's consumer does. */
import { EXIT } from '../../base/kts-error.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import type { CommandContext } from '../command.ts';
import { CommandError, usageError } from '../command-error.ts';
import { type CheckedProperties, checkConsumerProperties } from '../connection/connect.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { gatherProperties, resolveRenamedOption } from '../parser/property-options.ts';
import type { FormatterOptions } from './formatter.ts';

function warning(old: string, now: string): string {
  return `Option --${old} is deprecated and will be removed in a future version. Use --${now} instead.`;
}

/** Returns the name, current or deprecated, under which each renamed option was given. */
export function consumerOptionNames(context: CommandContext, options: ParsedOptions) {
  const formatter = resolveRenamedOption(context, options, {
    now: 'formatter-property',
    old: 'property',
    first: 'property',
    warning: warning('property', 'formatter-property'),
  });
  const pairs = resolveRenamedOption(context, options, {
    now: 'command-property',
    old: 'consumer-property',
    first: 'consumer-property',
    warning: warning('consumer-property', 'command-property'),
  });
  const file = resolveRenamedOption(context, options, {
    now: 'command-config',
    old: 'consumer.config',
    first: 'consumer.config',
    warning: warning('consumer.config', 'command-config'),
  });
  return { formatter, pairs, file };
}

export interface ConsumerPlan {
  readonly checked: CheckedProperties | undefined;
  readonly settings: Partial<ConsumerSettings>;
}

/**
 * Returns the group id. `oldFile` is the deprecated name of the config file option, which Kafka's error message
 * mentions.
 */
export function groupOf(
  options: ParsedOptions,
  properties: ReadonlyMap<string, string>,
  oldFile = 'consumer.config',
): string | undefined {
  const ids = new Set([options.value('group'), properties.get('group.id')].filter((id) => id !== undefined));
  if (ids.size > 1) {
    const detected = [...ids].map((id) => `'${id}'`).join(', ');
    throw usageError(
      `conflicting group ids: ${detected}`,
      'set the group id only with --group',
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '--${oldFile}') do not match. Detected group ids: ${detected}`,
    );
  }
  const [id] = ids;
  if (id !== undefined && id.trim() === '') {
    throw new CommandError('the group id cannot be empty', {
      stage: 'start',
      strictText: 'The configured group.id should not be an empty string or whitespace.',
      exception: 'org.apache.kafka.common.errors.InvalidGroupIdException',
      exitCode: EXIT.usage,
    });
  }
  return id;
}

export async function planConsumer(
  context: CommandContext,
  options: ParsedOptions,
  names: { readonly pairs: string; readonly file: string },
): Promise<ConsumerPlan> {
  const properties = await gatherProperties(context, options, { ...names, ofClient: true });
  const reset = properties.get('auto.offset.reset');
  if (options.has('from-beginning') && reset !== undefined && reset !== 'earliest') {
    const text = `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`;
    throw usageError(`--from-beginning conflicts with auto.offset.reset=${reset}`, 'remove one of them', text);
  }
  if (options.has('isolation-level')) properties.set('isolation.level', options.value('isolation-level') as string);
  const given = groupOf(options, properties);
  if (given !== undefined && options.has('partition')) throw groupAndPartition();
  const group = given === undefined ? generatedGroup(context, properties) : { groupId: given };
  if (properties.size > 0) properties.set('group.id', group.groupId);
  const { checked, settings } = await checkConsumerProperties(context, properties);
  // If part of a range is deleted while it is read, continue with the oldest remaining record instead of skipping the
  // rest.
  const isFromBeginning = options.has('from-beginning') || ((options.has('from') || options.has('to')) && !reset);
  return { checked, settings: { ...settings, ...group, ...(isFromBeginning ? FROM_BEGINNING : {}) } };
}

const FROM_BEGINNING = { offsetReset: 'earliest' } as const;
const GENERATED_GROUPS = 100_000;

/**
 * Without a group id, Kafka's tool generates one, and commits offsets only if `enable.auto.commit` is set explicitly.
 */
function generatedGroup(context: CommandContext, properties: ReadonlyMap<string, string>) {
  const groupId = `console-consumer-${context.runtime.random.int(GENERATED_GROUPS)}`;
  const commits = properties.get('enable.auto.commit')?.trim().toLowerCase() === 'true';
  return commits ? { groupId } : { groupId, autoCommit: false, exclusive: true };
}

function groupAndPartition(): Error {
  const strictText = 'Options group and partition cannot be specified together.';
  return usageError(
    '--group cannot be combined with --partition',
    'a group assigns partitions to its members',
    strictText,
  );
}

/** `pairs` is the name under which the formatter's properties were given. */
export async function formatterOptions(
  context: CommandContext,
  options: ParsedOptions,
  pairs: string,
): Promise<FormatterOptions> {
  const isStrict = context.mode === 'strict';
  return {
    className: options.value('formatter'),
    properties: await gatherProperties(context, options, { file: 'formatter-config', pairs }),
    keyDeserializer: options.value('key-deserializer'),
    valueDeserializer: options.value('value-deserializer'),
    asJava: isStrict,
    warn: (message) => context.output.err(isStrict ? `ERROR ${message}\n` : `kts: ${message}\n`),
  };
}
