/** The map of which groups read which topics. A line's width shows the topic's rate, and its colour the group's lag. */
import { type Output, useData } from '../api.ts';
import { Card, EmptyState, Note, PageHeader } from '../components/layout.tsx';
import { Loaded } from '../components/loaded.tsx';
import { SearchBox } from '../components/table.tsx';
import { currentQuery, href } from '../router.ts';
import { common } from '../strings.ts';
import { lagText, lagTone, topicFigure } from './status.tsx';
import { text } from './strings.ts';

export function FlowMap({
  flow: { topics, groups, links },
}: {
  flow: Omit<Output<'/clusters/:cluster/flow'>, 'gaps'>;
}) {
  const fastest = Math.max(1, ...topics.map(({ messagesPerSecond }) => messagesPerSecond ?? 0));
  const topicRow = (name: string) => topics.findIndex((topic) => topic.name === name);
  // Placing each group near its topics keeps lines from crossing.
  const firstRow = (name: string) =>
    Math.min(...links.filter(({ group }) => group === name).map(({ topic }) => topicRow(topic)));
  const ordered = groups.toSorted((a, b) => firstRow(a.name) - firstRow(b.name) || a.name.localeCompare(b.name));
  const rows = Math.max(topics.length, groups.length);
  return (
    <div class="flow" style={{ '--rows': rows }}>
      <div>
        {topics.map((topic) => (
          <a key={topic.name} href={href(['topics', topic.name])}>
            <span title={topic.name}>{topic.name}</span>
            <small class="dim">{text.perSecond(topicFigure(topic, 'messagesPerSecond'))}</small>
          </a>
        ))}
      </div>
      <svg viewBox={`0 0 2 ${rows}`} preserveAspectRatio="none" aria-hidden="true">
        {links.map((link) => {
          const [from, to] = [topicRow(link.topic) + 0.5, ordered.findIndex(({ name }) => name === link.group) + 0.5];
          const width = 2 + 9 * Math.sqrt((topics[topicRow(link.topic)]?.messagesPerSecond ?? 0) / fastest);
          const curve = `M0 ${from}C1 ${from} 1 ${to} 2 ${to}`;
          return <path key={curve} class={lagTone(link)} d={curve} stroke-width={width} />;
        })}
      </svg>
      <div>
        {ordered.map((group) => (
          <a key={group.name} class={lagTone(group)} href={href(['groups', group.name])}>
            <span title={group.name}>{group.name}</span>
            <small class={`text-${lagTone(group)}`}>{lagText(group)}</small>
          </a>
        ))}
        {groups.length === 0 && <p class="dim">{text.firstGroup}</p>}
      </div>
    </div>
  );
}

export function FlowPage() {
  const { q } = currentQuery();
  return (
    <>
      <PageHeader title={common.map}>
        <SearchBox label={text.filter} />
      </PageHeader>
      <Loaded resource={useData('/clusters/:cluster/flow', { q })}>
        {(flow) => (
          <>
            {!flow.isComplete && <Note tone="plain">{text.mapCut}</Note>}
            <Card title={text.whoReads}>
              {flow.topics.length > 0 ? (
                <FlowMap flow={flow} />
              ) : (
                <EmptyState title={q ? common.noMatches : text.noTopics} />
              )}
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}
