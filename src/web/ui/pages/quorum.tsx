/** The KRaft quorum: the active controller, and how far each node has replicated the metadata log. */
import { useData } from '../api.ts';
import { CommandLine } from '../components/command-line.tsx';
import { Card, PageHeader, Stat, Stats, Tag } from '../components/layout.tsx';
import { Loaded } from '../components/loaded.tsx';
import { Table } from '../components/table.tsx';
import { Term } from '../components/term.tsx';
import { formatCount, formatDuration } from '../format.ts';
import { common } from '../strings.ts';
import { text } from './strings.ts';

export function QuorumPage() {
  const resource = useData('/clusters/:cluster/quorum');
  return (
    <>
      <PageHeader title={common.quorum}>
        {resource.data && (
          <span class="dim">
            {text.clusterId} <code>{resource.data.clusterId}</code>
          </span>
        )}
      </PageHeader>
      <Loaded resource={resource}>
        {({ leaderId, leaderEpoch, highWatermark, replicas }) => (
          <>
            <Stats>
              <Stat label={text.roles.leader} value={`${text.node} ${leaderId}`} />
              <Stat label={<Term term={text.epoch} />} value={formatCount(leaderEpoch)} />
              <Stat label={<Term term={text.highWatermark} />} value={formatCount(highWatermark)} />
            </Stats>
            <Card>
              <Table
                label={common.quorum}
                rows={replicas}
                rowKey={({ nodeId, status }) => `${status} ${nodeId}`}
                columns={[
                  { label: text.node, cell: ({ nodeId }) => nodeId },
                  {
                    label: text.role,
                    cell: ({ status }) => <Tag tone={status === 'leader' ? 'ok' : 'plain'}>{text.roles[status]}</Tag>,
                  },
                  {
                    label: text.address,
                    cell: ({ endpoints }) => <code>{endpoints.join(', ')}</code>,
                    isOptional: true,
                  },
                  {
                    label: <Term term={text.logEndOffset} />,
                    cell: (node) => formatCount(node.logEndOffset),
                    isNumeric: true,
                    isOptional: true,
                  },
                  { label: text.lag, cell: ({ lag }) => formatCount(lag), isNumeric: true },
                  { label: text.lastFetch, cell: (node) => formatDuration(node.lastFetchAgeMs), isNumeric: true },
                ]}
              />
              <CommandLine args={['metadata-quorum', 'describe', '--replication']} />
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}
