/** The check boxes in the lists of topics and groups, and the dialogs that delete the selected ones with one preview. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { MAX_DELETIONS } from '../../server/changes/limits.ts';
import { GapNote } from '../components/gaps.tsx';
import { Note } from '../components/layout.tsx';
import type { Column } from '../components/table.tsx';
import { formatAtLeast, formatBytes, formatCountOf } from '../format.ts';
import { defineStrings } from '../language.ts';
import { csvFigure, csvMessageCount, MessageCount } from '../pages/status.tsx';
import { text as pageText } from '../pages/strings.ts';
import { isAllowed, useSession } from '../session.ts';
import { common } from '../strings.ts';
import { ChangeButton, ChangeDialog } from './change-dialog.tsx';
import { PreviewTable, TextField } from './fields.tsx';

const strings = defineStrings({
  en: {
    select: (name: string) => `Select ${name}`,
    selectShown: 'Select all on this page',
    clear: 'Clear selection',
    delete: (kind: 'topic' | 'group', count: number) => `Delete ${formatCountOf(count, kind)}`,
    deleted: (kind: 'topic' | 'group', count: number) => `Deleted ${formatCountOf(count, kind)}.`,
    topicsLoss: 'Permanently deletes these topics with all their messages, including those in remote storage.',
    groupsLoss:
      'Deletes these groups with their committed offsets. A consumer that starts later begins where auto.offset.reset says, and may skip the unread messages.',
    readers: 'Read by',
    unread: 'Unread messages',
    token: 'Delete token',
  },
  zh: {
    select: (name) => `选择 ${name}`,
    selectShown: '选择本页全部',
    clear: '取消选择',
    delete: (kind, count) => `删除 ${count} 个${kind === 'topic' ? '主题' : '消费者组'}`,
    deleted: (kind, count) => `已删除 ${count} 个${kind === 'topic' ? '主题' : '消费者组'}。`,
    topicsLoss: '将永久删除这些主题及其全部消息，包括远程存储中的消息。',
    groupsLoss:
      '将删除这些消费者组及其已提交位移。之后启动的消费者将从 auto.offset.reset 指定的位置开始，可能跳过未读消息。',
    readers: '读取它的消费者组',
    unread: '未读消息',
    token: '删除令牌',
  },
});

interface DialogProps<Row> {
  readonly rows: readonly Row[];
  readonly onDone: () => void;
  readonly onGone: (names: readonly string[]) => void;
}

const nameList = (names: readonly string[]) => <span class="wrap">{names.join(', ') || '–'}</span>;

export function DeleteTopicsDialog({ rows, onDone, onGone }: DialogProps<{ name: string }>) {
  const [token, setToken] = useState('');
  return (
    <ChangeDialog
      change="delete-topics"
      title={strings.delete('topic', rows.length)}
      body={{ topics: rows.map(({ name }) => name) }}
      secrets={{ token }}
      preview={(losses) => (
        <>
          <Note tone="bad">{strings.topicsLoss}</Note>
          <PreviewTable
            rows={losses}
            isComplete={losses.every(({ gaps }) => gaps.length === 0)}
            columns={[
              { label: pageText.topic, value: 'topic' },
              {
                label: pageText.messages,
                value: csvMessageCount,
                cell: (loss) => <MessageCount topic={loss} />,
                isNumeric: true,
              },
              {
                label: pageText.size,
                cell: ({ sizeBytes, atLeast }) => formatAtLeast(formatBytes, sizeBytes, atLeast.sizeBytes),
                value: ({ sizeBytes, atLeast }) => csvFigure(sizeBytes, atLeast.sizeBytes),
                kind: 'bytes',
                isNumeric: true,
                isOptional: true,
              },
              {
                label: strings.readers,
                value: 'groups',
                cell: ({ groups }) => <b class="text-warn">{nameList(groups)}</b>,
              },
            ]}
          />
          <GapNote gaps={losses.flatMap(({ gaps }) => gaps)} />
          {losses[0]?.needsToken && (
            <TextField type="password" name="token" label={strings.token} value={token} onChange={setToken} />
          )}
        </>
      )}
      submit={strings.delete('topic', rows.length)}
      done={strings.deleted('topic', rows.length)}
      onDone={onDone}
      onGone={onGone}
      isWide
    />
  );
}

/** `type` is the group type that the broker reports. */
export function groupKind(type: string) {
  return (['share', 'streams'] as const).find((name) => name === type.toLowerCase()) ?? 'consumer';
}

export function DeleteGroupsDialog({ rows, onDone, onGone }: DialogProps<{ name: string; type: string }>) {
  return (
    <ChangeDialog
      change="delete-groups"
      title={strings.delete('group', rows.length)}
      body={{ groups: rows.map(({ name, type }) => ({ group: name, kind: groupKind(type) })) }}
      preview={(losses) => (
        <>
          <Note tone="bad">{strings.groupsLoss}</Note>
          <PreviewTable
            rows={losses}
            columns={[
              { label: pageText.group, value: 'group' },
              { label: common.topics, value: 'topics', cell: ({ topics }) => nameList(topics) },
              {
                label: strings.unread,
                value: ({ unread }) => unread ?? pageText.unknown,
                kind: 'count',
                isNumeric: true,
              },
            ]}
          />
        </>
      )}
      submit={strings.delete('group', rows.length)}
      done={strings.deleted('group', rows.length)}
      onDone={onDone}
      onGone={onGone}
      isWide
    />
  );
}

export interface Deletion<Row> {
  /** The column of check boxes for the rows of a page, or none if the user may not delete anything. */
  columnsFor(shown: readonly Row[]): Column<Row>[];
  readonly buttons: ComponentChildren;
}

/** The selection outlasts paging and searching, and the preview lists all of it. */
export function useDeletion<Row extends { name: string }>(
  kind: 'topic' | 'group',
  isDeletable: (row: Row) => boolean,
  DeleteDialog: (props: DialogProps<Row>) => ComponentChildren,
): Deletion<Row> {
  const session = useSession();
  const [selected, setSelected] = useState<readonly Row[]>([]);
  const isSelected = ({ name }: Row) => selected.some((row) => row.name === name);
  const isSelectable = (row: Row) => isDeletable(row) && isAllowed(session, 'change', { [kind]: row.name });
  const toggle = (rows: readonly Row[]) => {
    const others = selected.filter(({ name }) => !rows.some((row) => row.name === name));
    setSelected(rows.every(isSelected) ? others : [...others, ...rows].slice(0, MAX_DELETIONS));
  };
  const checkBox = (label: string, rows: readonly Row[]) => {
    const isChecked = rows.length > 0 && rows.every(isSelected);
    const isDisabled = rows.length === 0 || (!isChecked && selected.length === MAX_DELETIONS);
    return (
      <input
        type="checkbox"
        class="select-row"
        aria-label={label}
        checked={isChecked}
        disabled={isDisabled}
        onChange={() => toggle(rows)}
      />
    );
  };
  const column = (shown: readonly Row[]): Column<Row> => ({
    label: checkBox(strings.selectShown, shown.filter(isSelectable)),
    cell: (row) => checkBox(strings.select(row.name), isSelected(row) || isSelectable(row) ? [row] : []),
  });
  const buttons = selected.length > 0 && (
    <>
      <button type="button" class="button" onClick={() => setSelected([])}>
        {strings.clear}
      </button>
      <ChangeButton label={`${strings.delete(kind, selected.length)}…`} class="button destructive" resource={{}}>
        <DeleteDialog
          rows={selected}
          onDone={() => setSelected([])}
          onGone={(gone) => setSelected((rows) => rows.filter(({ name }) => !gone.includes(name)))}
        />
      </ChangeButton>
    </>
  );
  return { buttons, columnsFor: (shown) => (isAllowed(session, 'change', {}) ? [column(shown)] : []) };
}
