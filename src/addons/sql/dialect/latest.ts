/** The table function `latest(TOPIC)`. */
import { COLUMNS } from '../syntax-tree.ts';
import { is } from '../tokens.ts';
import { applyEdits, isName, quotedName, Source } from './source.ts';

const FOLLOWS_TABLE =
  'where group having order limit window union except intersect join left right full inner cross on'.split(' ');

/** Replaces `from latest(orders)` with the newest record of each key. A key whose newest record is a tombstone has none. */
export function expandLatest(source: Source): Source {
  const edits = source.tokens.flatMap((_, at) => {
    if (source.calledAt(at) !== 'latest' || !is(source.tokens[at - 1], 'from', 'join')) return [];
    const end = source.partner(at + 1);
    const topic = quotedName(source.text(at + 2, end - 1).replace(/^["'`]|["'`]$/g, ''));
    // Offsets order the records of a partition. Only timestamps can order those of different partitions.
    const ofPartitions = `select *, max("offset") from ${topic} where key is not null group by key, "partition"`;
    const newest = `select *, max(timespan) from (${ofPartitions}) group by key`;
    const follower = source.tokens[end + 1];
    const hasAlias = isName(follower) && !is(follower, ...FOLLOWS_TABLE);
    const rows = `(select ${COLUMNS.map(quotedName)} from (${newest}) where msg is not null)`;
    return [source.replace(at, end, hasAlias ? rows : `${rows} as ${topic}`)];
  });
  return edits.length === 0 ? source : new Source(applyEdits(source.sql, edits));
}
