/** The list of the subjects in the cluster's schema registry. */
import { type Output, useData } from '../../api.ts';
import { CommandLine } from '../../components/command-line.tsx';
import { Card, EmptyState, PageHeader } from '../../components/layout.tsx';
import { Loaded } from '../../components/loaded.tsx';
import { type Column, Pager, SearchBox, Table } from '../../components/table.tsx';
import { currentQuery, href } from '../../router.ts';
import { common } from '../../strings.ts';
import { FormatTag } from './format.tsx';
import { text } from './strings.ts';

/** Each row costs the registry two requests, and schemas rarely change. */
export const REFRESH = { refreshMs: 30_000 };

export function SchemasCommand({ args, registryUrl }: { args: readonly (string | number)[]; registryUrl: string }) {
  return <CommandLine isLocal args={['schemas', ...args, '--schema-registry', registryUrl]} />;
}

const COLUMNS: readonly Column<Output<'/clusters/:cluster/schemas'>['rows'][number]>[] = [
  { label: text.subject, cell: ({ subject }) => <a href={href(['schemas', subject])}>{subject}</a>, sort: 'name' },
  { label: text.format, cell: ({ schemaType }) => <FormatTag schemaType={schemaType} /> },
  { label: text.compatibility, cell: ({ compatibility }) => compatibility, isOptional: true },
  { label: text.latestVersion, cell: ({ version }) => version, isNumeric: true },
  { label: text.id, cell: ({ id }) => id, isNumeric: true, isOptional: true },
];

function NoRegistry() {
  return (
    <Card>
      <EmptyState title={text.noRegistry}>{text.noRegistryHint}</EmptyState>
      <CommandLine isLocal args={['server-start', '--ui', '--schema-registry']} />
      <CommandLine args={['ui', '--schema-registry', 'http://localhost:8081']} />
    </Card>
  );
}

export function SubjectsPage() {
  const { q, sort, page } = currentQuery();
  return (
    <>
      <PageHeader title={text.schemas}>
        <SearchBox label={text.filter} />
      </PageHeader>
      <Loaded resource={useData('/clusters/:cluster/schemas', { q, sort, page }, REFRESH)}>
        {({ registryUrl, ...list }) => {
          if (registryUrl === null) return <NoRegistry />;
          const isEmpty = list.total === 0 && !q;
          return (
            <Card>
              {list.total === 0 ? (
                <EmptyState title={q ? common.noMatches : text.noSubjects}>{isEmpty && text.noSubjectsHint}</EmptyState>
              ) : (
                <Table label={text.schemas} {...list} rowKey={({ subject }) => subject} columns={COLUMNS} />
              )}
              <Pager {...list} />
              <SchemasCommand
                args={isEmpty ? ['register', 'orders-value', 'order.avsc'] : ['list']}
                registryUrl={registryUrl}
              />
            </Card>
          );
        }}
      </Loaded>
    </>
  );
}
