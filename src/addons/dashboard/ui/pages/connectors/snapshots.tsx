/** A source's snapshots and warnings: their progress, and the dialogs that send their signals. */
import { useState } from 'preact/hooks';
import { type ChangeBody, ChangeButton, ChangeDialog } from '../../changes/change-dialog.tsx';
import { Field } from '../../components/dialog.tsx';
import { Note } from '../../components/layout.tsx';
import { type Summary, tasksOf } from './status.tsx';
import { text } from './strings.ts';

const TONES = { running: 'plain', paused: 'warn', completed: 'ok', stopped: 'warn', failed: 'bad' } as const;

/** The REST API does not say which signals a connector supports. */
export function hasSnapshots(summary: Summary): boolean {
  return (
    /(?:^|\.)(?:Postgres|MySql|MariaDb)(?:Connector)?$/.test(summary.className ?? '') ||
    tasksOf(summary).some((task) => task.snapshot)
  );
}

function SnapshotDialog({ name, kind }: ChangeBody<'snapshot-connector'>) {
  const [list, setList] = useState('');
  const tables = list.split('\n').flatMap((line) => line.trim() || []);
  return (
    <ChangeDialog
      change="snapshot-connector"
      title={`${text.snapshotKinds[kind]} · ${name}`}
      body={{ name, kind, tables }}
      preview={() => <p>{text.snapshotEffects[kind]}</p>}
      submit={text.snapshotKinds[kind]}
      done={text.requested}
    >
      {kind === 'execute' && (
        <Field label={text.tables} hint={text.tablesHint}>
          <textarea
            class="field mono"
            name="tables"
            rows={3}
            spellcheck={false}
            value={list}
            onInput={(event) => setList(event.currentTarget.value)}
          />
        </Field>
      )}
    </ChangeDialog>
  );
}

export function SnapshotButton({ name, kind }: ChangeBody<'snapshot-connector'>) {
  return (
    <ChangeButton label={text.snapshotKinds[kind]}>
      <SnapshotDialog name={name} kind={kind} />
    </ChangeButton>
  );
}

export function Warnings(summary: Summary) {
  const { name } = summary;
  return tasksOf(summary).map(
    ({ task, warnings }) =>
      warnings && (
        <Note key={task} tone="warn">
          <b>{`${text.task(Number(task))} · ${text.warningCount(warnings.length)}`}</b>
          {[...new Set(warnings)].map((warning) => (
            <p key={warning} class="connector-text">
              {warning ?? text.traceHidden}
            </p>
          ))}
          <div class="connector-buttons">
            <ChangeButton label={text.dismiss} class="button destructive">
              <ChangeDialog
                change="dismiss-connector-warnings"
                title={`${text.dismiss} · ${name}`}
                body={{ name }}
                preview={() => <p>{text.dismissEffect}</p>}
                submit={text.dismiss}
                done={text.requested}
              />
            </ChangeButton>
          </div>
        </Note>
      ),
  );
}

export function Snapshots(summary: Summary) {
  return tasksOf(summary).map(({ task, state: taskState, snapshot }) => {
    if (snapshot === undefined) return null;
    const { state, rows, table, remainingTables, message } = snapshot;
    const isActive = taskState === 'RUNNING' && state !== 'completed' && state !== 'stopped';
    const shown = state === 'running' && !isActive ? 'paused' : state;
    const facts = [text.rows(rows), table, remainingTables && text.tablesLeft(remainingTables), message];
    return (
      <Note key={task} tone={TONES[shown]}>
        <b>{`${text.task(Number(task))} · ${text.snapshotStates[shown]}`}</b>
        <p class="connector-text">{facts.filter(Boolean).join(' · ')}</p>
        {isActive && (
          <div class="connector-buttons">
            <SnapshotButton key={state} name={summary.name} kind={state === 'running' ? 'pause' : 'resume'} />
            <SnapshotButton name={summary.name} kind="stop" />
          </div>
        )}
      </Note>
    );
  });
}

/** Shows the latest signal of each task, unless the task has accepted it. */
export function Signals(summary: Summary) {
  return tasksOf(summary).map(({ task, signals }) => {
    const signal = signals?.at(-1);
    if (signal === undefined || signal.state === 'accepted') return null;
    return (
      <Note key={task} tone="plain">
        <b>{`${text.task(Number(task))} · ${text.signalStates[signal.state]} · ${signal.type}`}</b>
        {signal.state === 'rejected' && <p class="connector-text">{signal.error ?? text.traceHidden}</p>}
      </Note>
    );
  });
}
