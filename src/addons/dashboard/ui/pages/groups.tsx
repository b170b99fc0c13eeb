/** The list of groups, with the one that is furthest behind first. */
import { useData } from '../api.ts';
import { CommandLine } from '../components/command-line.tsx';
import { Card, PageHeader } from '../components/layout.tsx';
import { Loaded } from '../components/loaded.tsx';
import { type Column, Pager, SearchBox, Table } from '../components/table.tsx';
import { currentQuery } from '../router.ts';
import { common } from '../strings.ts';
import { formatLag, type Group, GroupState, LagTrend, LinkTo, NoRows, TimeBehind, TopicLinks } from './status.tsx';
import { text } from './strings.ts';

const COLUMNS: readonly Column<Group>[] = [
  {
    label: text.group,
    cell: (group) => (
      <>
        <LinkTo kind="groups" name={group.name} />{' '}
        <span class="optional">
          <LagTrend group={group} />
        </span>
      </>
    ),
    sort: 'name',
  },
  { label: text.state, cell: ({ state }) => <GroupState state={state} />, sort: 'state', isOptional: true },
  { label: text.type, cell: ({ type }) => <span class="dim">{type}</span>, isOptional: true },
  { label: common.topics, cell: ({ topics }) => <TopicLinks topics={topics} />, isOptional: true },
  {
    label: text.timeBehind,
    cell: (group) => <TimeBehind of={group} />,
    sort: '-behindMs',
    isNumeric: true,
  },
  { label: text.lag, cell: formatLag, sort: '-lag', isNumeric: true },
];

/** With `topic`, lists the groups that read it. */
export function GroupList({ topic }: { topic?: string }) {
  const { q, sort, page } = currentQuery();
  return (
    <Loaded resource={useData('/clusters/:cluster/groups', { q, sort, page, topic })}>
      {(list) => (
        <Card>
          {list.total === 0 ? (
            <NoRows isFiltered={Boolean(q)} gaps={list.gaps} title={text.noGroups} hint={text.firstGroup} />
          ) : (
            <Table label={common.groups} {...list} rowKey={({ name }) => name} columns={COLUMNS} />
          )}
          <Pager {...list} />
          <CommandLine args={['lag']} />
        </Card>
      )}
    </Loaded>
  );
}

export function GroupsPage() {
  return (
    <>
      <PageHeader title={common.groups}>
        <SearchBox label={text.filter} />
      </PageHeader>
      <GroupList />
    </>
  );
}
