/** The small controls that the lab's views share. */
import type { ComponentChildren, VNode } from 'preact';
import { Table, type TableProps } from '../../dashboard/ui/components/table.tsx';
import { common } from '../../dashboard/ui/strings.ts';
import type { Page } from '../../testing/inspection/view-types.ts';
import { select } from './connection.ts';
import { text } from './strings.ts';

/** A button that `isOff` keeps the keyboard focus, which a disabled one would lose. */
export function Button(props: {
  onClick: () => unknown;
  label?: string;
  isOff?: boolean;
  class?: string;
  children: ComponentChildren;
}): VNode {
  return (
    <button
      type="button"
      class={props.class ?? 'button'}
      aria-label={props.label}
      aria-disabled={props.isOff}
      onClick={() => props.isOff || props.onClick()}
    >
      {props.children}
    </button>
  );
}

export function Picker<Value extends string | number>(props: {
  label: string;
  value: Value;
  values: readonly Value[];
  labelOf?: (value: Value) => string;
  onChange: (value: Value) => void;
}): VNode {
  const { values, labelOf = String } = props;
  return (
    <select
      class="field"
      aria-label={props.label}
      value={props.value}
      onChange={(event) => props.onChange(values[event.currentTarget.selectedIndex] as Value)}
    >
      {values.map((value) => (
        <option key={value} value={value}>
          {labelOf(value)}
        </option>
      ))}
    </select>
  );
}

export function NumberForm({ label, onSubmit }: { label: string; onSubmit: (value: number) => void }): VNode {
  return (
    <form
      class="number-form"
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit(Number(new FormData(event.currentTarget).get('number')));
      }}
    >
      <input
        class="field"
        name="number"
        type="number"
        min={0}
        max={1e14}
        required
        aria-label={label}
        placeholder={label}
      />
      <button type="submit" class="button" aria-label={label}>
        →
      </button>
    </form>
  );
}

/** Moves a window of `size` offsets over a log from `start` to `end`. */
export function LogWindow({
  from,
  start = 0,
  size,
  end,
  isFollowing,
}: {
  from: number;
  start?: number;
  size: number;
  end: number;
  isFollowing: boolean;
}): VNode | null {
  if (from <= start && isFollowing) return null;
  const move = (to: number) => select({ from: to + size >= end ? undefined : Math.max(start, to) });
  return (
    <div class="row small">
      <Button isOff={from <= start} onClick={() => move(from - size)}>
        {text.earlier}
      </Button>
      <Button isOff={isFollowing} onClick={() => move(from + size)}>
        {text.later}
      </Button>
      <Button isOff={isFollowing} onClick={() => move(end)}>
        {text.latest}
      </Button>
      <NumberForm label={text.goToOffset} onSubmit={move} />
    </div>
  );
}

/** The page holds only a window of a long list, so the export of such a window must be marked as not `isComplete`. */
export function Rows<Row>(props: Pick<TableProps<Row>, 'label' | 'rows' | 'columns' | 'isComplete'>): VNode {
  if (props.rows.length === 0) return <p class="line dim">{text.none}</p>;
  return <Table {...props} rowKey={(row) => props.rows.indexOf(row)} />;
}

export const isWhole = ({ items, total }: Page<unknown>): boolean => items.length === total;

/** Says which part of a list is shown, unless all of it is. */
export function Range({
  of: { items, from, total },
  children,
}: {
  of: Page<unknown>;
  children?: ComponentChildren;
}): VNode | null {
  if (items.length === total) return null;
  return (
    <div class="pager small">
      <span class="grow dim">{common.range(`${from + 1}`, `${from + items.length}`, `${total}`)}</span>
      {children}
    </div>
  );
}
