/** The form controls and the tables of the change dialogs and their pages. */
import type { ComponentChildren } from 'preact';
import { useId } from 'preact/hooks';
import { Field } from '../components/dialog.tsx';
import { type Column, Pager, Table } from '../components/table.tsx';
import { formatCount } from '../format.ts';
import { text as pageText } from '../pages/strings.ts';
import { currentQuery } from '../router.ts';
import { text } from './strings.ts';

const MAX_PREVIEW_ROWS = 200;
const PAGE_SIZE = 50;

interface TextFieldProps {
  /** The field of the request, whose errors `ErrorNote` then shows here. */
  readonly name?: string;
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly type?: 'text' | 'number' | 'password' | 'datetime-local' | 'lines';
  readonly hint?: string | undefined;
  readonly placeholder?: string | undefined;
  readonly suggestions?: readonly string[] | undefined;
  /** Set while the initial value is loading, which would otherwise merge with the first keystrokes. */
  readonly isLoading?: boolean;
}

export function TextField({
  name,
  label,
  value,
  onChange,
  type = 'text',
  hint = '',
  placeholder,
  suggestions,
  isLoading = false,
}: TextFieldProps) {
  const list = useId();
  const onInput = (event: Event) => onChange((event.currentTarget as HTMLInputElement).value);
  const shared = { class: 'field', name, value, placeholder, onInput, spellcheck: false, readOnly: isLoading };
  if (type === 'lines') {
    return (
      <Field label={label} hint={hint}>
        <textarea {...shared} class="field mono" rows={3} />
      </Field>
    );
  }
  const autocomplete = type === 'password' ? 'new-password' : 'off';
  return (
    <Field label={label} hint={hint}>
      <input {...shared} type={type as 'text'} step="any" autocomplete={autocomplete} list={suggestions && list} />
      {suggestions && (
        <datalist id={list}>
          {suggestions.map((suggestion) => (
            <option key={suggestion} value={suggestion} />
          ))}
        </datalist>
      )}
    </Field>
  );
}

/** `options` maps each value to its label. */
export function SelectField<Value extends string>(props: {
  label: string;
  value: Value;
  options: Readonly<Record<Value, string>>;
  onChange: (value: Value) => void;
}) {
  return (
    <Field label={props.label}>
      <select
        class="field"
        value={props.value}
        onChange={(event) => props.onChange(event.currentTarget.value as Value)}
      >
        {Object.entries<string>(props.options).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
    </Field>
  );
}

export function Checkbox(props: {
  isChecked: boolean;
  onChange: (isChecked: boolean) => void;
  children: ComponentChildren;
}) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.isChecked}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      {props.children}
    </label>
  );
}

export function CheckboxGroup<Value extends string | number>(props: {
  name?: string;
  label: string;
  values: readonly Value[];
  selected: readonly Value[];
  onChange: (selected: Value[]) => void;
  labelOf?: (value: Value) => string;
}) {
  const { selected, onChange, labelOf = String } = props;
  const toggle = (value: Value, isChecked: boolean) =>
    onChange(isChecked ? [...selected, value] : selected.filter((other) => other !== value));
  return (
    <fieldset class="change-checks" name={props.name}>
      <legend>{props.label}</legend>
      <div>
        {props.values.map((value) => (
          <Checkbox key={value} isChecked={selected.includes(value)} onChange={(isChecked) => toggle(value, isChecked)}>
            {labelOf(value)}
          </Checkbox>
        ))}
      </div>
    </fieldset>
  );
}

/** An empty field means that the default applies. */
export function optionalNumber(value: string): number | undefined {
  return value.trim() === '' ? undefined : Number(value);
}

interface RowsProps<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<NoInfer<Row>>[];
}

/** The export also has the rows that are not shown. */
export function PreviewTable<Row>({ rows, columns, isComplete = true }: RowsProps<Row> & { isComplete?: boolean }) {
  const shown = rows.slice(0, MAX_PREVIEW_ROWS);
  return (
    <>
      <Table
        label={text.preview}
        columns={columns}
        rows={shown}
        rowKey={(row) => shown.indexOf(row)}
        allRows={rows}
        fileName="preview"
        isComplete={isComplete}
      />
      {rows.length > shown.length && <p class="dim">{text.moreRows(formatCount(rows.length - shown.length))}</p>}
    </>
  );
}

interface Move {
  readonly topic: string;
  readonly partition: number;
  readonly before: readonly number[];
  readonly after: readonly number[];
  readonly copyBytes: number | null;
}

/** The columns of a setting before and after a change. The export has the setting's key and its exact values. */
export function settingColumns<Value extends string | number | null>(
  format: (key: string, value: Value) => string,
): Column<{ key: string; before: Value; after: Value }>[] {
  return [
    {
      label: text.before,
      cell: ({ key, before }) => format(key, before),
      csv: [
        [pageText.name, 'key'],
        [text.before, ({ before }) => before],
      ],
    },
    { label: text.after, cell: ({ key, after }) => <b>{format(key, after)}</b>, value: ({ after }) => after },
  ];
}

export function MovesTable({ moves }: { moves: readonly Move[] }) {
  return (
    <PreviewTable
      rows={moves}
      columns={[
        { label: text.partition, value: ({ topic, partition }) => `${topic}-${partition}` },
        { label: text.before, value: 'before' },
        { label: text.after, value: 'after', cell: ({ after }) => <b>{after.join(', ')}</b> },
        { label: text.copies, value: 'copyBytes', kind: 'bytes', isNumeric: true },
      ]}
    />
  );
}

export function PagedTable<Row>(props: RowsProps<Row> & { label: string; rowKey: (row: Row) => string }) {
  const { rows } = props;
  const page = Math.max(
    1,
    Math.min(Math.trunc(Number(currentQuery()['page'])) || 1, Math.ceil(rows.length / PAGE_SIZE)),
  );
  return (
    <>
      <Table {...props} allRows={rows} rows={rows.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)} />
      <Pager page={page} pageSize={PAGE_SIZE} total={rows.length} />
    </>
  );
}

export function matchesSearch(...values: readonly (string | undefined)[]): boolean {
  const search = (currentQuery()['q'] ?? '').toLowerCase();
  return values.some((value) => value?.toLowerCase().includes(search));
}

/** A bar that is filled between two fractions of its width. The numbers beside it carry the same information. */
export function Bar({ from = 0, to, tone = '' }: { from?: number; to: number; tone?: string }) {
  const percent = (fraction: number) => `${Math.max(0, Math.min(1, fraction || 0)) * 100}%`;
  return (
    <span class={`change-bar ${tone}`} aria-hidden="true">
      <i style={{ left: percent(from), right: percent(1 - (to || 0)) }} />
    </span>
  );
}
