/** The dialogs that balance the cluster and drain a broker, and the note that follows their plan. */
import { useState } from 'preact/hooks';
import type { BalanceWarning } from '../../../../admin/reassignment/balance-warnings.ts';
import type { Output } from '../api.ts';
import { Note } from '../components/layout.tsx';
import { serverText } from '../components/loaded.tsx';
import { formatBytes, formatCount, formatCountOf, formatTime } from '../format.ts';
import { defineStrings } from '../language.ts';
import { text as pageText } from '../pages/strings.ts';
import { href, navigate } from '../router.ts';
import { type ChangeDetails, ChangeDialog } from './change-dialog.tsx';
import { Bar, MovesTable, PreviewTable, TextField } from './fields.tsx';
import { text } from './strings.ts';

type Details = ChangeDetails<'balance'>;
type Broker = Details['brokers'][number];
type Run = NonNullable<Output<'/clusters/:cluster/balance'>['run']>;

const MIB = 2 ** 20;

const strings = defineStrings({
  en: {
    balance: 'Balance cluster',
    drain: 'Drain broker',
    start: 'Start moving',
    started: 'Started moving the partitions.',
    throttle: 'Throttle (MiB/s per broker)',
    throttleHint: 'Keep it above the rate at which producers write, or the moves never finish. Empty means unlimited.',
    balanced: 'No move would make the cluster more even.',
    drained: 'This broker has no replicas.',
    summary: ({ partitions, copies, copyBytes }: Details) =>
      `Changes ${formatCountOf(partitions, 'partition')} and copies ${formatCountOf(copies, 'replica')} (${formatBytes(copyBytes)}). The dashboard then elects the new leaders and removes the plan’s own throttle.`,
    broker: 'Broker',
    replicas: 'Replicas',
    leaders: 'Leaders',
    bytes: 'Size',
    moves: 'Largest moves',
    warnings: {
      leaderless: (ids) =>
        `Partitions without a leader cannot be copied, and stay on broker ${ids}. kts balance --drain lists them with their way out.`,
      'sizes-unknown': (ids) => `Sizes are unknown on broker ${ids}, so the plan ignores bytes and may miss cordons.`,
      'topics-excluded': (ids) => `Replicas of hidden topics may stay on broker ${ids} and are not counted.`,
      cordoned: (ids) =>
        `No replica moves to cordoned broker ${ids}, and the partitions there cannot change until they are drained.`,
      'leaves-cordoned': (ids) =>
        `The moved partitions also leave cordoned broker ${ids}, because no new assignment may include it.`,
      throttled: (ids) =>
        `A replication throttle is already set on broker ${ids}. The lower rate applies to the moves, and the existing throttle stays afterwards.`,
      'racks-in-part': (ids) => `broker.rack is not set on broker ${ids}, so the racks may be used unevenly.`,
      'fewer-racks': (ids) => `Without broker ${ids}, some partitions span fewer racks.`,
      'not-cordoned': (ids) =>
        `New partitions can still be placed on broker ${ids}. Set cordoned.log.dirs=* there to prevent that.`,
      'host-in-use': (ids) =>
        `A drained node runs other brokers. Before you remove that node, also drain broker ${ids}.`,
      'disk-space': (ids) => `Broker ${ids} receives more data than it has free disk space.`,
    } as Record<BalanceWarning['kind'], (ids: string) => string>,
    states: {
      running: 'Moving partitions',
      balanced: 'The plan is complete',
      cancelled: 'The plan was cancelled',
      interrupted: 'The plan was interrupted when the dashboard stopped',
      failed: 'The plan failed',
    },
    progress: (state: string, { finished, partitions }: Run) =>
      `${state}: ${formatCount(finished)} of ${formatCountOf(partitions, 'partition')} finished.`,
    notElected: (count: number) => `The planned leader of ${formatCountOf(count, 'partition')} could not be elected.`,
    asOf: (time: string) => `Last updated at ${time}.`,
    restart: 'Start a new plan for the remaining moves.',
    retrying: 'The progress of the moves is unknown. The dashboard keeps trying to read it.',
    offline: (ids: string) => `Broker ${ids} is offline, and its moves wait for it. Start it, or cancel them.`,
    stillThrottled: (ids: string) =>
      `The throttle could not be removed from broker ${ids}, because the broker was offline or another reassignment used the throttle.`,
  },
  zh: {
    balance: '均衡集群',
    drain: '腾空 Broker',
    start: '开始迁移',
    started: '已开始迁移分区。',
    throttle: '限流（每个 Broker MiB/s）',
    throttleHint: '应高于生产者的写入速率，否则迁移无法完成。留空表示不限。',
    balanced: '没有能让集群更均衡的迁移。',
    drained: '该 Broker 上没有副本。',
    summary: ({ partitions, copies, copyBytes }) =>
      `将更改 ${formatCount(partitions)} 个分区，复制 ${formatCount(copies)} 个副本（${formatBytes(copyBytes)}）。随后控制台会选举新的 Leader 并移除本计划设置的限流。`,
    broker: 'Broker',
    replicas: '副本',
    leaders: 'Leader',
    bytes: '大小',
    moves: '最大的迁移',
    warnings: {
      leaderless: (ids) =>
        `没有 Leader 的分区无法复制，将留在 Broker ${ids} 上。kts balance --drain 会列出这些分区及处理方法。`,
      'sizes-unknown': (ids) => `Broker ${ids} 上的分区大小未知，因此计划不考虑数据量，也可能遗漏封锁设置。`,
      'topics-excluded': (ids) => `隐藏主题的副本可能仍会留在 Broker ${ids} 上，且未计入统计。`,
      cordoned: (ids) => `Broker ${ids} 已封锁，不会有副本迁入；其上的分区在腾空之前无法更改。`,
      'leaves-cordoned': (ids) => `新的分配不能包含已封锁的 Broker ${ids}，因此迁移的分区也会从其上迁出。`,
      throttled: (ids) => `Broker ${ids} 上已设置复制限流。迁移采用较低的速率，计划结束后原有限流仍会保留。`,
      'racks-in-part': (ids) => `Broker ${ids} 未设置 broker.rack，副本在机架间的分布可能不均。`,
      'fewer-racks': (ids) => `移出 Broker ${ids} 后，部分分区跨越的机架会减少。`,
      'not-cordoned': (ids) => `新分区仍可能分配到 Broker ${ids}。在其上设置 cordoned.log.dirs=* 可避免这种情况。`,
      'host-in-use': (ids) => `要腾空的节点还运行着其他 Broker。移除该节点之前，请同时腾空 Broker ${ids}。`,
      'disk-space': (ids) => `迁入 Broker ${ids} 的数据超过了它的可用磁盘空间。`,
    },
    states: {
      running: '正在迁移分区',
      balanced: '计划已完成',
      cancelled: '计划已取消',
      interrupted: '控制台停止，计划已中断',
      failed: '计划执行失败',
    },
    progress: (state, { finished, partitions }) =>
      `${state}：${formatCount(partitions)} 个分区中已完成 ${formatCount(finished)} 个。`,
    notElected: (count) => `${formatCount(count)} 个分区未能选出计划中的 Leader。`,
    asOf: (time) => `最后更新于 ${time}。`,
    restart: '请为剩余的迁移重新生成计划。',
    retrying: '迁移进度未知，控制台正在重试读取。',
    offline: (ids) => `Broker ${ids} 已离线，相关迁移正在等待。请启动它，或取消迁移。`,
    stillThrottled: (ids) => `未能移除 Broker ${ids} 的限流：该 Broker 当时离线，或另一个重分配正在使用限流。`,
  },
});

export const balanceLabel = strings.balance;
export const drainLabel = strings.drain;

function loadColumn(brokers: readonly Broker[], field: keyof Broker['before']) {
  const format = field === 'bytes' ? formatBytes : formatCount;
  const most = Math.max(1, ...brokers.flatMap(({ before, after }) => [before[field] ?? 0, after[field] ?? 0]));
  const cell = ({ before, after }: Broker) => (
    <span class="change-load">
      <span>
        <span>{format(before[field])} →</span> <b>{format(after[field])}</b>
      </span>
      {before[field] !== null && <Bar to={before[field] / most} tone="plain" />}
      {after[field] !== null && <Bar to={after[field] / most} />}
    </span>
  );
  const kind = field === 'bytes' ? 'bytes' : 'count';
  const csv = (['before', 'after'] as const).map(
    (when) => [`${strings[field]} · ${text[when]}`, (broker: Broker) => broker[when][field], kind] as const,
  );
  return { label: strings[field], cell, csv };
}

function PlanPreview({ plan, whenEmpty }: { plan: Details; whenEmpty: string }) {
  const { brokers, moves } = plan;
  return (
    <>
      {moves.length === 0 ? <Note tone="ok">{whenEmpty}</Note> : <p>{strings.summary(plan)}</p>}
      <PreviewTable
        rows={brokers}
        columns={[
          {
            label: strings.broker,
            value: 'id',
            csv: [[pageText.rack, 'rack']],
            cell: ({ id, rack }) => (rack === null ? id : `${id} (${rack})`),
          },
          ...(['replicas', 'leaders', 'bytes'] as const).map((field) => loadColumn(brokers, field)),
        ]}
      />
      {moves.length > 0 && (
        <details>
          <summary>{strings.moves}</summary>
          <MovesTable moves={moves} />
        </details>
      )}
    </>
  );
}

function PlanDialog({ title, drain, whenEmpty }: { title: string; drain: number[]; whenEmpty: string }) {
  const [rate, setRate] = useState('50');
  return (
    <ChangeDialog
      change="balance"
      title={title}
      isWide
      body={{ drain, throttle: Math.ceil(Number(rate) * MIB) }}
      pinned={({ plan }) => ({ plan })}
      hasEffect={({ partitions }) => partitions > 0}
      preview={(plan) => <PlanPreview plan={plan} whenEmpty={whenEmpty} />}
      warningText={(warning) => {
        const { kind, brokers } = warning as BalanceWarning;
        return strings.warnings[kind](brokers.join(', '));
      }}
      submit={strings.start}
      done={strings.started}
      onDone={() => navigate(href(['reassignments']))}
    >
      <TextField
        type="number"
        name="throttle"
        label={strings.throttle}
        hint={strings.throttleHint}
        value={rate}
        onChange={setRate}
      />
    </ChangeDialog>
  );
}

export function BalanceDialog() {
  return <PlanDialog title={strings.balance} drain={[]} whenEmpty={strings.balanced} />;
}

export function DrainDialog({ broker }: { broker: number | string }) {
  const title = `${strings.drain} · ${text.broker(broker)}`;
  return <PlanDialog title={title} drain={[Number(broker)]} whenEmpty={strings.drained} />;
}

export function BalanceNote({ run }: { run: Run }) {
  const tones = { running: 'plain', balanced: 'ok', cancelled: 'plain', interrupted: 'warn', failed: 'bad' } as const;
  const problems = [
    run.state === 'interrupted' && strings.restart,
    run.offline.length > 0 && strings.offline(run.offline.join(', ')),
    run.notElected > 0 && strings.notElected(run.notElected),
    run.stillThrottled.length > 0 && strings.stillThrottled(run.stillThrottled.join(', ')),
    run.state === 'running' && run.error !== undefined && strings.retrying,
  ].filter(Boolean);
  const time = run.state === 'running' ? [] : [strings.asOf(formatTime(run.updatedMs))];
  return (
    <Note tone={problems.length > 0 ? 'warn' : tones[run.state]}>
      {[strings.progress(strings.states[run.state], run), ...time, ...problems, serverText(run.error ?? '')].join(' ')}
    </Note>
  );
}
