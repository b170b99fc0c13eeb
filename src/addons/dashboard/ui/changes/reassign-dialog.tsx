/** The reassignment wizard: choose topics, brokers and a replication factor, review the plan, and start it. */
import { useState } from 'preact/hooks';
import { apiUrl, type Output, useData } from '../api.ts';
import { ErrorNote } from '../components/error-note.tsx';
import { Note } from '../components/layout.tsx';
import { formatAtLeast, formatBytes, formatCountOf } from '../format.ts';
import { defineStrings } from '../language.ts';
import { href, navigate } from '../router.ts';
import { type ChangeDetails, ChangeDialog, usePreview } from './change-dialog.tsx';
import { Bar, Checkbox, CheckboxGroup, MovesTable, optionalNumber, PreviewTable, TextField } from './fields.tsx';
import { text } from './strings.ts';

const PROPOSAL = '/clusters/:cluster/reassignment-proposal';
const MIB = 1024 * 1024;
const MAX_LISTED_TOPICS = 100;

const strings = defineStrings({
  en: {
    reassign: 'Reassign partitions',
    start: 'Start reassignment',
    started: 'Started the reassignment.',
    topics: (count: number) => `1. Topics (${count} selected)`,
    filter: 'Filter topics',
    all: (count: number) => `Select all ${count}`,
    brokers: '2. Brokers that should hold them',
    unchanged: 'Unchanged',
    throttle: 'Throttle (MiB/s per broker)',
    unlimited: 'Unlimited',
    balanced: 'These topics are balanced across the selected brokers already. Nothing needs to move.',
    summary: (count: number, bytes: string) => `Changes ${formatCountOf(count, 'partition')} and copies ${bytes}.`,
    replicasBefore: 'Replicas now',
    replicasAfter: 'Replicas after',
    broker: 'Broker',
    belowMinIsr: (topics: string) => `The replication factor will be below min.insync.replicas for: ${topics}`,
  },
  zh: {
    reassign: '重分配分区',
    start: '开始重分配',
    started: '已开始重分配。',
    topics: (count) => `1. 主题（已选 ${count} 个）`,
    filter: '筛选主题',
    all: (count) => `全选 ${count} 个`,
    brokers: '2. 存放这些主题的 Broker',
    unchanged: '不变',
    throttle: '限流（每个 Broker MiB/s）',
    unlimited: '不限',
    balanced: '这些主题在所选 Broker 上已经均衡，无需迁移。',
    summary: (count, bytes) => `将更改 ${count} 个分区，复制 ${bytes}。`,
    replicasBefore: '当前副本',
    replicasAfter: '更改后副本',
    broker: 'Broker',
    belowMinIsr: (topics) => `以下主题的副本因子将低于 min.insync.replicas：${topics}`,
  },
});

export const reassignLabel = strings.reassign;

function PlanPreview({ partitions, brokers, belowMinIsr }: ChangeDetails<'reassign-partitions'>) {
  const most = Math.max(...brokers.flatMap(({ before, after }) => [before, after]));
  const known = partitions.reduce((sum, { copyBytes }) => sum + (copyBytes ?? 0), 0);
  const isExact = partitions.every(({ copyBytes }) => copyBytes !== null);
  const bar = (count: number, tone = '') => (
    <>
      <Bar to={count / most} tone={tone} /> {count}
    </>
  );
  return (
    <>
      <p>{strings.summary(partitions.length, formatAtLeast(formatBytes, isExact ? known : null, known))}</p>
      {belowMinIsr.length > 0 && <Note tone="warn">{strings.belowMinIsr(belowMinIsr.join(', '))}</Note>}
      <PreviewTable
        rows={brokers}
        columns={[
          { label: strings.broker, value: 'id' },
          { label: strings.replicasBefore, value: 'before', cell: ({ before }) => bar(before, 'plain') },
          { label: strings.replicasAfter, value: 'after', cell: ({ after }) => bar(after) },
        ]}
      />
      <MovesTable moves={partitions} />
    </>
  );
}

function TopicPicker(props: { names: readonly string[]; selected: string[]; onChange: (topics: string[]) => void }) {
  const { selected, onChange } = props;
  const [filter, setFilter] = useState('');
  const matches = props.names.filter((name) => name.includes(filter.trim()));
  const chosen = new Set(selected);
  const selectAll = (isChecked: boolean) => {
    for (const name of matches) chosen[isChecked ? 'add' : 'delete'](name);
    onChange([...chosen]);
  };
  return (
    <>
      {props.names.length > MAX_LISTED_TOPICS / 5 && (
        <TextField label={strings.filter} value={filter} onChange={setFilter} />
      )}
      <CheckboxGroup
        label={strings.topics(selected.length)}
        values={matches.slice(0, MAX_LISTED_TOPICS)}
        selected={selected}
        onChange={onChange}
      />
      <Checkbox isChecked={matches.length > 0 && matches.every((name) => chosen.has(name))} onChange={selectAll}>
        {strings.all(matches.length)}
      </Checkbox>
    </>
  );
}

export function ReassignDialog({ topic }: { topic?: string }) {
  const choices = useData('/clusters/:cluster/reassignment-choices', {}, { refreshMs: 0 });
  const racks = new Map(choices.data?.brokers.map(({ id, rack }) => [id, rack]));
  const [topics, setTopics] = useState(topic === undefined ? [] : [topic]);
  const [chosenBrokers, setBrokers] = useState<number[]>();
  const [factor, setFactor] = useState('');
  const [rate, setRate] = useState('');
  const brokers = chosenBrokers ?? [...racks.keys()];
  const request = { topics, brokers, replicationFactor: optionalNumber(factor) };
  const isComplete = topics.length > 0 && choices.data !== undefined;
  const proposal = usePreview<Output<typeof PROPOSAL, 'post'>>(apiUrl(PROPOSAL), isComplete ? request : undefined);
  const partitions = proposal.data?.partitions;
  const throttle = rate === '' ? undefined : Math.round(Number(rate) * MIB);
  return (
    <ChangeDialog
      change="reassign-partitions"
      title={strings.reassign}
      isWide
      body={partitions?.length ? { partitions, throttle } : undefined}
      hasEffect={() => proposal.isCurrent}
      preview={(details) => <PlanPreview {...details} />}
      submit={strings.start}
      done={strings.started}
      onDone={() => navigate(href(['reassignments']))}
    >
      <TopicPicker names={choices.data?.topics ?? []} selected={topics} onChange={setTopics} />
      <CheckboxGroup
        name="brokers"
        label={strings.brokers}
        values={[...racks.keys()]}
        selected={brokers}
        onChange={setBrokers}
        labelOf={(id) => `${text.broker(id)}${racks.get(id) ? ` (${racks.get(id)})` : ''}`}
      />
      <div class="change-fields">
        <TextField
          type="number"
          name="replicationFactor"
          label={`3. ${text.replicationFactor}`}
          placeholder={strings.unchanged}
          value={factor}
          onChange={setFactor}
        />
        <TextField
          type="number"
          name="throttle"
          label={`4. ${strings.throttle}`}
          placeholder={strings.unlimited}
          value={rate}
          onChange={setRate}
        />
      </div>
      {partitions?.length === 0 && <Note tone="ok">{strings.balanced}</Note>}
      <ErrorNote error={choices.error ?? proposal.error} />
    </ChangeDialog>
  );
}
