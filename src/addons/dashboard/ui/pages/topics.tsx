/** The list of topics. */
import { useData } from '../api.ts';
import { CreateTopicButton } from '../changes/topics.tsx';
import { CommandLine } from '../components/command-line.tsx';
import { Card, EmptyState, PageHeader, Tag } from '../components/layout.tsx';
import { Loaded } from '../components/loaded.tsx';
import { type Column, Pager, SearchBox, Table } from '../components/table.tsx';
import { formatCount } from '../format.ts';
import { currentQuery, hrefWith, navigate } from '../router.ts';
import { common } from '../strings.ts';
import { LinkTo, type Topic, TopicHealth, topicFigure } from './status.tsx';
import { text } from './strings.ts';

const COLUMNS: readonly Column<Topic>[] = [
  {
    label: text.topic,
    cell: ({ name, isInternal }) => (
      <>
        <LinkTo kind="topics" name={name} /> {isInternal && <Tag>{text.internal}</Tag>}
      </>
    ),
    sort: 'name',
  },
  { label: text.status, cell: (topic) => <TopicHealth topic={topic} />, isOptional: true },
  {
    label: text.partitions,
    cell: (topic) => formatCount(topic.partitionCount),
    sort: '-partitionCount',
    isNumeric: true,
    isOptional: true,
  },
  { label: text.replicas, cell: (topic) => topic.replicationFactor, isNumeric: true, isOptional: true },
  {
    label: text.messages,
    cell: (topic) => topicFigure(topic, 'messages'),
    sort: '-messages',
    isNumeric: true,
    isOptional: true,
  },
  {
    label: text.messageRate,
    cell: (topic) => topicFigure(topic, 'messagesPerSecond'),
    sort: '-messagesPerSecond',
    isNumeric: true,
  },
];
const SIZE: Column<Topic> = {
  label: text.size,
  cell: (topic) => topicFigure(topic, 'sizeBytes'),
  sort: '-sizeBytes',
  isNumeric: true,
};
const TIERED_SIZES: readonly Column<Topic>[] = [
  { ...SIZE, label: text.localSize },
  {
    label: text.remoteSize,
    cell: (topic) => topic.remoteBytes !== undefined && topicFigure(topic, 'remoteBytes'),
    sort: '-remoteBytes',
    isNumeric: true,
  },
];

export function FirstTopic() {
  return (
    <>
      <EmptyState title={text.noTopics}>
        <p>{text.firstTopic}</p>
        <CreateTopicButton />
      </EmptyState>
      <CommandLine args={['topics', '--create', '--topic', 'orders', '--partitions', 3]} />
      <CommandLine args={['console-producer', '--topic', 'orders']} />
    </>
  );
}

export function TopicsPage() {
  const { q, sort, page, show = 'user' } = currentQuery();
  const isUnhealthy = show === 'unhealthy';
  return (
    <>
      <PageHeader title={common.topics}>
        <SearchBox label={text.filter} />
        <select
          class="field"
          aria-label={text.show.label}
          value={show}
          onChange={(event) => navigate(hrefWith({ show: event.currentTarget.value, page: undefined }))}
        >
          {(['user', 'all', 'unhealthy'] as const).map((value) => (
            <option key={value} value={value}>
              {text.show[value]}
            </option>
          ))}
        </select>
        <CreateTopicButton />
      </PageHeader>
      <Loaded resource={useData('/clusters/:cluster/topics', { q, sort, page, show })}>
        {(list) => {
          if (list.total === 0) {
            return (
              <Card>
                {q || isUnhealthy ? <EmptyState title={q ? common.noMatches : text.noUnhealthy} /> : <FirstTopic />}
              </Card>
            );
          }
          return (
            <Card>
              <Table
                label={common.topics}
                {...list}
                rowKey={({ name }) => name}
                columns={[...COLUMNS, ...(list.hasTiered ? TIERED_SIZES : [SIZE])]}
              />
              <Pager {...list} />
              <CommandLine
                args={['topics', ...(isUnhealthy ? ['--describe', '--under-replicated-partitions'] : ['--list'])]}
              />
            </Card>
          );
        }}
      </Loaded>
    </>
  );
}
