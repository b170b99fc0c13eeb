/** The dialogs that create, clone, extend, empty and delete topics, and the menu on a topic's page. */

import { useState } from 'preact/hooks';
import { GapNote } from '../components/gaps.tsx';
import { Note } from '../components/layout.tsx';
import { formatAtLeast, formatBytes, formatCount, formatCountOf } from '../format.ts';
import { defineStrings } from '../language.ts';
import type { TopicProps } from '../pages/topic-tabs.ts';
import { href, navigate } from '../router.ts';
import { ChangeButton, type ChangeDetails, ChangeDialog } from './change-dialog.tsx';
import { ChangeMenu } from './change-menu.tsx';
import { configMenuItem, RequestedRetention } from './configs.tsx';
import { electionMenuItem } from './elections.tsx';
import { optionalNumber, SelectField, TextField } from './fields.tsx';
import { ReassignDialog, reassignLabel } from './reassign-dialog.tsx';
import { text } from './strings.ts';

const HOUR_MS = 3_600_000;
const RETENTION = {
  default: {},
  hour: { 'retention.ms': String(HOUR_MS) },
  day: { 'retention.ms': String(24 * HOUR_MS) },
  week: { 'retention.ms': String(7 * 24 * HOUR_MS) },
  month: { 'retention.ms': String(30 * 24 * HOUR_MS) },
  forever: { 'retention.ms': '-1' },
  compact: { 'cleanup.policy': 'compact' },
};
const MAX_NAMED_GROUPS = 10;

const strings = defineStrings({
  en: {
    create: 'Create topic',
    created: (topic: string) => `Created topic ${topic}.`,
    willCreate: (topic: string) => `The cluster accepts these settings, and will create ${topic}.`,
    name: 'Name',
    brokerDefault: 'Broker default',
    keep: 'Keep messages',
    retention: {
      default: 'Broker default',
      hour: '1 hour',
      day: '1 day',
      week: '7 days',
      month: '30 days',
      forever: 'Forever',
      compact: 'Latest per key',
    },
    configs: 'Other configs',
    configsHint: 'Optional. One key=value per line.',
    add: 'Add partitions',
    added: 'Added the partitions.',
    total: 'New partition count',
    willAdd: (before: number, after: number) => `The partition count grows from ${before} to ${after}.`,
    isFinal: 'Partitions cannot be removed later.',
    empty: 'Empty topic',
    emptied: (topic: string) => `Emptied topic ${topic}.`,
    stays: 'The topic, its configs and the committed offsets remain, as do messages that arrive after this preview.',
    clone: 'Clone topic',
    willClone: (topic: string, name: string) => `Creates ${name} with the settings of ${topic}, without its messages.`,
    recreate: 'Recreate topic',
    recreated: (topic: string) => `Recreated topic ${topic}.`,
    startsOver: 'The topic keeps its settings. Its offsets start at 0 again, and the committed offsets are deleted.',
    token: 'Delete token',
    delete: 'Delete topic',
    deleted: (topic: string) => `Deleted topic ${topic}.`,
    loss: ({ messages, isMessagesUpperBound, sizeBytes, atLeast, partitions }: ChangeDetails<'delete-topic'>) =>
      `Permanently deletes ${messages === null ? 'all messages' : `${isMessagesUpperBound && messages > 0 ? 'up to ' : ''}${formatCountOf(messages, 'message')}`} (${formatAtLeast(formatBytes, sizeBytes, atLeast.sizeBytes)}) in ${formatCountOf(partitions, 'partition')}.`,
    remoteLoss: (size: string | null) =>
      `The messages in remote storage${size === null ? '' : ` (${size})`} are deleted too.`,
    readers: (groups: string) => `These groups read the topic: ${groups}`,
  },
  zh: {
    create: '创建主题',
    created: (topic) => `已创建主题 ${topic}。`,
    willCreate: (topic) => `集群接受这些设置，将创建 ${topic}。`,
    name: '名称',
    brokerDefault: 'Broker 默认值',
    keep: '消息保留',
    retention: {
      default: 'Broker 默认值',
      hour: '1 小时',
      day: '1 天',
      week: '7 天',
      month: '30 天',
      forever: '永久',
      compact: '每个键的最新值',
    },
    configs: '其他配置',
    configsHint: '可选，每行一个 key=value。',
    add: '增加分区',
    added: '已增加分区。',
    total: '新的分区总数',
    willAdd: (before, after) => `分区数将从 ${before} 增加到 ${after}。`,
    isFinal: '分区增加后无法减少。',
    empty: '清空主题',
    emptied: (topic) => `已清空主题 ${topic}。`,
    stays: '主题、配置、已提交的位移以及本次预览之后写入的消息都会保留。',
    clone: '克隆主题',
    willClone: (topic, name) => `将按 ${topic} 的设置创建 ${name}，不复制消息。`,
    recreate: '重建主题',
    recreated: (topic) => `已重建主题 ${topic}。`,
    startsOver: '主题的设置保持不变。位移将从 0 重新开始，已提交的位移会被删除。',
    token: '删除令牌',
    delete: '删除主题',
    deleted: (topic) => `已删除主题 ${topic}。`,
    loss: ({ messages, isMessagesUpperBound, sizeBytes, atLeast, partitions }) =>
      `将永久删除 ${partitions} 个分区中的${messages === null ? '所有' : `${isMessagesUpperBound && messages > 0 ? '最多' : ''} ${formatCount(messages)} 条`}消息（${formatAtLeast(formatBytes, sizeBytes, atLeast.sizeBytes)}）。`,
    remoteLoss: (size) => `远程存储中的消息${size === null ? '' : `（${size}）`}也会一并删除。`,
    readers: (groups) => `以下消费者组正在读取该主题：${groups}`,
  },
});

function parseConfigs(lines: string): Record<string, string> {
  const pairs = lines
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => line.split('='));
  return Object.fromEntries(pairs.map(([key = '', ...value]) => [key.trim(), value.join('=').trim()]));
}

function CreateTopicDialog() {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('');
  const [replicas, setReplicas] = useState('');
  const [retention, setRetention] = useState<keyof typeof RETENTION>('default');
  const [lines, setLines] = useState('');
  const topic = name.trim();
  const configs = { ...RETENTION[retention], ...parseConfigs(lines) };
  const body = { topic, partitions: optionalNumber(partitions), replicationFactor: optionalNumber(replicas), configs };
  const count = { type: 'number', placeholder: strings.brokerDefault } as const;
  return (
    <ChangeDialog
      change="create-topic"
      title={strings.create}
      body={topic === '' ? undefined : body}
      preview={() => <p>{strings.willCreate(topic)}</p>}
      submit={strings.create}
      done={strings.created(topic)}
      onDone={() => navigate(href(['topics', topic]))}
    >
      <TextField name="topic" label={strings.name} value={name} onChange={setName} />
      <div class="change-fields">
        <TextField {...count} name="partitions" label={text.partitions} value={partitions} onChange={setPartitions} />
        <TextField
          {...count}
          name="replicationFactor"
          label={text.replicationFactor}
          value={replicas}
          onChange={setReplicas}
        />
        <SelectField label={strings.keep} value={retention} options={strings.retention} onChange={setRetention} />
      </div>
      <TextField
        type="lines"
        name="configs"
        label={strings.configs}
        hint={strings.configsHint}
        value={lines}
        onChange={setLines}
      />
    </ChangeDialog>
  );
}

export function CreateTopicButton() {
  return (
    <ChangeButton resource={{}} label={strings.create} action="create-topic" class="button primary">
      <CreateTopicDialog />
    </ChangeButton>
  );
}

export function AddPartitionsDialog({ topic, initialCount }: { topic: string; initialCount: number }) {
  const [count, setCount] = useState(String(initialCount));
  return (
    <ChangeDialog
      change="add-partitions"
      title={`${strings.add} · ${topic}`}
      body={count === '' ? undefined : { topic, partitions: Number(count) }}
      preview={({ before, after }) => (
        <>
          <p>{strings.willAdd(before, after)}</p>
          <p>{strings.isFinal}</p>
        </>
      )}
      submit={strings.add}
      done={strings.added}
    >
      <TextField type="number" name="partitions" label={strings.total} value={count} onChange={setCount} />
    </ChangeDialog>
  );
}

function Loss({ loss }: { loss: ChangeDetails<'delete-topic'> }) {
  const { groups, remoteBytes, atLeast } = loss;
  const remoteSize =
    (remoteBytes ?? atLeast.remoteBytes) === undefined
      ? null
      : formatAtLeast(formatBytes, remoteBytes, atLeast.remoteBytes);
  const names = `${groups.slice(0, MAX_NAMED_GROUPS).join(', ')}${groups.length > MAX_NAMED_GROUPS ? ', …' : ''}`;
  return (
    <>
      <Note tone="bad">{strings.loss(loss)}</Note>
      {remoteBytes !== undefined && <Note tone="warn">{strings.remoteLoss(remoteSize)}</Note>}
      {groups.length > 0 && <Note tone="warn">{strings.readers(names)}</Note>}
      <GapNote gaps={loss.gaps} />
    </>
  );
}

function CloneTopicDialog({ topic }: { topic: string }) {
  const [typed, setTyped] = useState('');
  const name = typed.trim();
  return (
    <ChangeDialog
      change="clone-topic"
      title={`${strings.clone} · ${topic}`}
      body={name === '' ? undefined : { topic, name }}
      preview={() => <p>{strings.willClone(topic, name)}</p>}
      submit={strings.clone}
      done={strings.created(name)}
      onDone={() => navigate(href(['topics', name]))}
    >
      <TextField name="name" label={strings.name} value={typed} onChange={setTyped} />
    </ChangeDialog>
  );
}

const REMOVALS = {
  empty: { done: strings.emptied, note: strings.stays },
  recreate: { done: strings.recreated, note: strings.startsOver },
  delete: { done: strings.deleted, note: undefined },
};

function RemovalDialog({ topic, kind }: { topic: string; kind: keyof typeof REMOVALS }) {
  const [token, setToken] = useState('');
  const { done, note } = REMOVALS[kind];
  return (
    <ChangeDialog
      change={`${kind}-topic`}
      title={`${strings[kind]} · ${topic}`}
      body={{ topic }}
      secrets={{ token }}
      preview={(loss) => (
        <>
          <Loss loss={loss} />
          {note && <p>{note}</p>}
          {loss.needsToken && (
            <TextField type="password" name="token" label={strings.token} value={token} onChange={setToken} />
          )}
        </>
      )}
      submit={strings[kind]}
      done={done(topic)}
      onDone={() => kind === 'delete' && navigate(href(['topics']))}
    />
  );
}

export function TopicChanges(props: TopicProps) {
  const { topic } = props;
  const items = [
    configMenuItem('topics', topic),
    { label: strings.add, dialog: <AddPartitionsDialog topic={topic} initialCount={props.partitionCount + 1} /> },
    { label: reassignLabel, dialog: <ReassignDialog topic={topic} /> },
    electionMenuItem(topic),
    { label: strings.clone, dialog: <CloneTopicDialog topic={topic} /> },
    ...(['empty', 'recreate', 'delete'] as const).map((kind) => ({
      label: strings[kind],
      dialog: <RemovalDialog topic={topic} kind={kind} />,
      isDestructive: true,
    })),
  ];
  return (
    <>
      <ChangeMenu items={items} resource={{ topic }} />
      <RequestedRetention topic={topic} />
    </>
  );
}
