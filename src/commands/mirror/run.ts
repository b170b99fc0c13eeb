/** `kts mirror run` and `kts mirror cutover`. */
import { isNeeded } from '../../addons/inventory/rows.ts';
import { cutOver } from '../../addons/mirror/cutover.ts';
import { Mirror } from '../../addons/mirror/mirror.ts';
import {
  DEFAULT_INTERVALS,
  intervalsWith,
  type MirrorOptions,
  type Selection,
  selectionOf,
} from '../../addons/mirror/settings.ts';
import { topicWords } from '../../admin/topics/topic-arguments.ts';
import { addressText } from '../../base/address-text.ts';
import { EXIT } from '../../base/kts-error.ts';
import { counted } from '../../base/plural.ts';
import { printable } from '../../base/printable.ts';
import type { StopReason } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { connectRegistry, optionsOf } from '../../cli/connection/registry.ts';
import { durationOption } from '../../cli/parser/duration-option.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import type { ListenerHandle } from '../../runtime/runtime.ts';
import { pause } from '../../runtime/scheduling/deadline.ts';
import { printInventory, withoutOption } from '../shared/inventory-table.ts';
import { previewCutover, previewRun } from './dry-run.ts';
import { type Invocation, type Result, report } from './invocation.ts';

/** How long a stop waits for the last commit. */
const STOP_MS = 5_000;

function givenSelection({ options }: Invocation): Selection {
  const topics = topicWords(options.words);
  const groups = options.values('group');
  return selectionOf({
    topics: topics.length === 0 ? undefined : topics,
    excludeTopics: topicWords(options.values('exclude-topic')),
    groups: groups.length === 0 ? undefined : groups,
    excludeGroups: options.values('exclude-group'),
  });
}

async function registriesOf({ context, options, target }: Invocation): Promise<MirrorOptions['registries']> {
  const url = options.value('to-schema-registry');
  if (url === undefined) {
    if (options.has('schema-registry'))
      throw usageError(
        '--schema-registry requires --to-schema-registry',
        'name the registry that receives the schemas',
      );
    return undefined;
  }
  const source = await connectRegistry(context);
  if (source === undefined)
    throw usageError('--to-schema-registry requires --schema-registry', 'name the registry of the source');
  const { RegistryClient } = await import('../../schemas/registry-client.ts');
  return { source, target: new RegistryClient(await optionsOf(context, url, target.properties ?? new Map())) };
}

async function serve(invocation: Invocation, mirror: Mirror): Promise<ListenerHandle | undefined> {
  const address = invocation.options.value('metrics');
  if (address === undefined) return undefined;
  const [{ serveMetrics }, { mirrorExposition }] = await Promise.all([
    import('../shared/serve-metrics.ts'),
    import('../shared/mirror-metrics.ts'),
  ]);
  const { target, report: warn } = mirror.options;
  const exposition = mirrorExposition(() => [{ mirror, flow: '' }], target.runtime, warn);
  const listener = await serveMetrics(address, () => exposition.text());
  report(invocation, `metrics: http://${addressText(listener)}/metrics`);
  return listener;
}

export async function run(invocation: Invocation): Promise<Result> {
  const { context, options, name, target } = invocation;
  const replicationFactor = options.integer('replication-factor');
  if (replicationFactor !== undefined && replicationFactor < 1)
    throw usageError('--replication-factor must be 1 or greater');
  const commitMs = durationOption(options, 'commit-interval');
  if (commitMs > DEFAULT_INTERVALS.syncMs)
    throw usageError(`--commit-interval must be at most ${DEFAULT_INTERVALS.syncMs / 1000}s`);
  const settings: MirrorOptions = {
    ...{ name, replicationFactor, selection: givenSelection(invocation), registries: await registriesOf(invocation) },
    ...{ source: await invocation.connectSource(), target: target.cluster, producer: target.settings },
    ...{ hasAcls: options.has('acls'), appends: options.has('append'), resumes: options.has('resume') },
    ...{ hasClusterSettings: options.has('cluster-settings'), without: withoutOption(options) },
    onInventory: (rows) => printInventory(context, rows),
    stateTopics: options.values('state-topic'),
    intervals: intervalsWith(options.has('commit-interval') ? commitMs : undefined),
    report: (line) => report(invocation, line),
  };
  const mirror = new Mirror(settings);
  if (options.has('dry-run')) return previewRun(invocation, settings);
  const metrics = await serve(invocation, mirror);
  const abandoned = Promise.withResolvers<'abandoned'>();
  let stopReason: StopReason | undefined;
  const release = context.onStop((reason) => {
    stopReason = reason;
    mirror.isStopping = true;
    void pause(context.runtime, STOP_MS, { unref: true }).then(() => abandoned.resolve('abandoned'));
  });
  try {
    const phase = await Promise.race([mirror.run(), abandoned.promise]);
    if (phase === 'abandoned') report(invocation, 'the target does not respond, so the last records stay uncommitted');
    const copied = `after copying ${counted(mirror.totals.records, 'record')}`;
    report(
      invocation,
      phase === 'cut-over' ? `cut over ${copied}` : `stopped ${copied}; run the same command again to resume`,
    );
    return { lines: [], exitCode: phase === 'cut-over' || stopReason === undefined ? EXIT.ok : STOP_EXIT[stopReason] };
  } finally {
    release();
    await metrics?.close();
  }
}

export async function cutover(invocation: Invocation): Promise<Result> {
  const { context, options, name, target } = invocation;
  const quietMs = durationOption(options, 'quiet-for');
  const timeoutMs = durationOption(options, 'timeout');
  if (timeoutMs <= quietMs)
    throw usageError(
      `--timeout (${options.valueOrDefault('timeout')}) must be longer than --quiet-for (${options.valueOrDefault('quiet-for')})`,
    );
  if (options.has('dry-run')) return previewCutover(invocation);
  let isCancelled = false;
  const release = context.onStop(() => {
    isCancelled = true;
  });
  const onWaiting = (reason: string) => report(invocation, `waiting for ${reason}`);
  const { atMs, groups, problems, wasFinished, inventory, isComplete } = await cutOver(target.cluster, {
    without: withoutOption(options),
    name,
    quietMs,
    timeoutMs,
    onWaiting,
    isCancelled: () => isCancelled,
  }).finally(release);
  for (const row of inventory)
    if (row.reason) report(invocation, `${isNeeded(row) ? 'incomplete' : 'warning'}: ${row.reason}`);
  if (inventory.some(isNeeded))
    report(
      invocation,
      'nothing more is copied until the mirror runs again: before you start the applications, resolve what is missing, repeat your kts mirror run with --resume, and cut over again once it is running',
    );
  const what = problems.every(({ kind }) => kind === 'note') ? 'all records' : 'the records that still existed';
  const at = new Date(atMs).toISOString();
  const lines = [
    wasFinished
      ? `Already cut over at ${at}. kts mirror status shows whether the source has had records since then.`
      : `Cut over at ${at}. The target has ${what}, and the offsets of ${counted(groups, 'group')}.`,
    ...problems.map(({ kind, text }) => `  ${kind}: ${printable(text)}`),
  ];
  const data = { name, cutOverAt: at, alreadyCutOver: wasFinished, complete: isComplete, groups, problems, inventory };
  return { lines, inventory, shown: { data, sheets: [] }, exitCode: isComplete ? EXIT.ok : EXIT.partial };
}
