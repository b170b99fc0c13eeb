/** The filter and the other controls above the message list. Their state is the query of the URL. */
import { parseTime } from '../../../../../admin/records/time.ts';
import { LOCAL_ZONE } from '../../../../../base/time-zone.ts';
import { apiLink, type Gap, send } from '../../api.ts';
import { hrefWith, navigate } from '../../router.ts';
import type { TopicProps } from '../topic-tabs.ts';
import { DecoderSelects } from './decoders.tsx';
import { PartitionOptions } from './produce.tsx';
import { useSavedFilters } from './saved-filters.ts';
import { strings } from './strings.ts';
import type { MessageQuery } from './use-messages.ts';

const EXAMPLES = [
  'value.status = "failed"',
  'value.total > 100',
  'key = "42"',
  'header.trace-id exists',
  'value ~ "(?i)error"',
];

/** Replaces a time that depends on the browser's zone with its instant, so that the URL means the same to everyone. */
function withZone(text: string): string {
  const nowMs = Date.now();
  const ms = parseTime(text, nowMs);
  const dependsOnZone = ms !== parseTime(text, nowMs, (at) => LOCAL_ZONE(at) + 60_000);
  return ms !== undefined && dependsOnZone ? new Date(ms).toISOString() : text;
}

function ExportLinks({ topic, query, onGaps }: { topic: string; query: MessageQuery; onGaps: (gaps: Gap[]) => void }) {
  const { order: _order, isolation: _isolation, ...selection } = query;
  const exportUrl = (format: string) =>
    apiLink('/clusters/:cluster/topics/:topic/messages/export', { ...selection, topic, format });
  // A page cannot see the headers of a download. If this request fails, so does the download.
  const checkExport = () =>
    send('get', '/clusters/:cluster/topics/:topic/messages/export-gaps', { ...selection, topic }).then(
      ({ gaps }) => onGaps(gaps),
      () => {},
    );
  return (
    <>
      <a class="button" download href={exportUrl('ndjson')} onClick={checkExport}>
        {strings.export} NDJSON
      </a>
      <a class="button" download href={exportUrl('csv')} onClick={checkExport}>
        {strings.export} CSV
      </a>
    </>
  );
}

export function Toolbar(
  props: TopicProps & {
    query: MessageQuery;
    isLive: boolean;
    masked: readonly string[];
    onReload: () => void;
    onExportGaps: (gaps: Gap[]) => void;
  },
) {
  const { topic, query, isLive } = props;
  const [saved, toggleSaved] = useSavedFilters(topic);
  const { where } = query;
  const apply = (form: HTMLFormElement | null, live = isLive) => {
    const fields = Object.fromEntries(new FormData(form ?? undefined)) as Record<string, string | undefined>;
    const [from, to] = [fields['from'], fields['to']].map((text) => withZone(text?.trim() ?? ''));
    const order = fields['order'] === 'oldest' ? 'oldest' : undefined;
    const isolation = fields['isolation'] === 'read_committed' ? 'read_committed' : undefined;
    const url = hrefWith({ ...fields, from, to, order, isolation, live: live ? 1 : undefined });
    if (url === hrefWith({})) props.onReload();
    else navigate(url);
  };
  return (
    <form
      class="row message-toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        apply(event.currentTarget);
      }}
    >
      <input
        key={`where ${query.where}`}
        class="field mono filter"
        name="where"
        list="filter-examples"
        autocomplete="off"
        spellcheck={false}
        aria-label={strings.filter}
        placeholder={strings.filterHint}
        defaultValue={query.where ?? ''}
      />
      <datalist id="filter-examples" aria-label={strings.examples}>
        {saved.map((filter) => (
          <option key={filter} value={filter} label={strings.saved} />
        ))}
        {EXAMPLES.filter((example) => !saved.includes(example)).map((example) => (
          <option key={example} value={example} />
        ))}
      </datalist>
      <button type="submit" class="button">
        {strings.search}
      </button>
      {where && (
        <button type="button" class="button" onClick={() => toggleSaved(where)}>
          {saved.includes(where) ? strings.forgetFilter : strings.saveFilter}
        </button>
      )}
      <div class="row options">
        <select
          class="field"
          name="order"
          aria-label={strings.order}
          disabled={isLive}
          value={query.order}
          onChange={(event) => apply(event.currentTarget.form)}
        >
          <option value="newest">{strings.newest}</option>
          <option value="oldest">{strings.oldest}</option>
        </select>
        <select
          class="field"
          name="partition"
          aria-label={strings.partition}
          value={query.partition ?? ''}
          onChange={(event) => apply(event.currentTarget.form)}
        >
          <option value="">{strings.allPartitions}</option>
          <PartitionOptions count={props.partitionCount} />
        </select>
        {(['from', 'to'] as const).map((name) => (
          <input
            key={`${name} ${query[name]}`}
            class="field bound"
            name={name}
            disabled={isLive}
            aria-label={strings[name]}
            placeholder={strings[`${name}Hint`]}
            defaultValue={query[name] ?? ''}
          />
        ))}
        <span class="grow" />
        <button type="button" class="button" onClick={(event) => apply(event.currentTarget.form, !isLive)}>
          <span aria-hidden="true">{isLive ? '■' : '▶'}</span> {isLive ? strings.stopLive : strings.live}
        </button>
        <ExportLinks topic={topic} query={query} onGaps={props.onExportGaps} />
      </div>
      <div class="row options">
        <DecoderSelects topic={topic} decoders={query} masked={props.masked} />
        <label class="choice">
          <span class="dim">{strings.isolation}</span>
          <select
            class="field"
            name="isolation"
            value={query.isolation}
            onChange={(event) => apply(event.currentTarget.form)}
          >
            <option>read_uncommitted</option>
            <option>read_committed</option>
          </select>
        </label>
      </div>
    </form>
  );
}
