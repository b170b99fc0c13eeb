/** The dialogs that register and delete schemas, and set a compatibility level. */
import { useState } from 'preact/hooks';
import { ALL_TOPICS } from '../../../server/subject-access.ts';
import { fieldError, type Output } from '../../api.ts';
import { type ChangeDetails, ChangeDialog } from '../../changes/change-dialog.tsx';
import { Checkbox, SelectField, TextField } from '../../changes/fields.tsx';
import { text as changeText } from '../../changes/strings.ts';
import { Field } from '../../components/dialog.tsx';
import { ErrorNote } from '../../components/error-note.tsx';
import { Note } from '../../components/layout.tsx';
import { serverText } from '../../components/loaded.tsx';
import { href, navigate } from '../../router.ts';
import { useAllowed } from '../../session.ts';
import { strings } from './change-strings.ts';
import { SchemaDiff } from './diff.tsx';
import { FORMAT_NAMES } from './format.tsx';
import { text } from './strings.ts';

type Subject = Output<'/clusters/:cluster/schemas/:subject'>;
type Level = keyof typeof strings.levels;

const REFERENCE = /^([^=]+)=(.+):(\d+)$/;
/** The number of unchanged lines that a preview shows around a change. */
const CONTEXT_LINES = 2;
const LEVELS = Object.fromEntries(Object.keys(strings.levels).map((level) => [level, level])) as Record<Level, string>;

function Verdict(details: ChangeDetails<'register-schema'>) {
  const { existingVersion, isCompatible, problems, compatibility, latestVersion, diff } = details;
  if (existingVersion !== null) return <p>{strings.exists(existingVersion)}</p>;
  if (latestVersion === null && isCompatible) return <p>{strings.newSubject}</p>;
  // A registry reports an invalid schema as an incompatible one.
  if (problems[0]?.startsWith('Invalid schema')) return <ErrorNote error={fieldError('schema', problems[0])} />;
  const level = compatibility ?? '–';
  const nearChanges = diff.filter((_, at) =>
    diff.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1).some(({ change }) => change !== 'same'),
  );
  return (
    <>
      {!isCompatible ? (
        <Note tone="bad">
          <b>{strings.incompatible(level)}</b>
          {problems.map((problem) => (
            <p key={problem}>{serverText(problem)}</p>
          ))}
        </Note>
      ) : level === 'NONE' ? (
        <Note tone="warn">{strings.unchecked}</Note>
      ) : (
        <Note tone="ok">{strings.compatible(level)}</Note>
      )}
      {nearChanges.length > 0 && <SchemaDiff diff={nearChanges} />}
    </>
  );
}

/** With `base`, the schema starts as a copy of that version. */
export function RegisterDialog({ base }: { base?: Subject }) {
  const [subject, setSubject] = useState(base?.subject ?? '');
  const [schemaType, setType] = useState((base?.schemaType ?? 'AVRO') as keyof typeof FORMAT_NAMES);
  const [schema, setSchema] = useState(base?.text ?? '');
  const [referenceText, setReferences] = useState(
    base?.references.map((to) => `${to.name}=${to.subject}:${to.version}`).join('\n') ?? '',
  );
  const lines = referenceText.split('\n').flatMap((line) => line.trim() || []);
  const invalid = lines.find((line) => !REFERENCE.test(line));
  const references = lines.map((line) => {
    const [, name = '', subject = '', version] = REFERENCE.exec(line) ?? [];
    return { name, subject, version: Number(version) };
  });
  const name = base?.subject ?? subject.trim();
  const isComplete = name !== '' && schema.trim() !== '' && invalid === undefined;
  return (
    <ChangeDialog
      change="register-schema"
      title={base ? `${strings.newVersion} · ${name}` : strings.register}
      isWide
      body={isComplete ? { subject: name, schemaType, schema, references } : undefined}
      preview={(details) => <Verdict {...details} />}
      hasEffect={({ isCompatible, existingVersion }) => isCompatible && existingVersion === null}
      submit={strings.submit}
      done={strings.registered(name)}
      onDone={() => navigate(href(['schemas', name]))}
    >
      <div class="change-fields">
        {!base && (
          <TextField
            name="subject"
            label={text.subject}
            hint={strings.subjectHint}
            value={subject}
            onChange={setSubject}
          />
        )}
        <SelectField label={text.format} value={schemaType} options={FORMAT_NAMES} onChange={setType} />
      </div>
      <Field label={text.schema}>
        <textarea
          class="field mono"
          name="schema"
          rows={12}
          spellcheck={false}
          value={schema}
          onInput={(event) => setSchema(event.currentTarget.value)}
        />
      </Field>
      <details open={Boolean(base?.references.length)}>
        <summary>{text.references}</summary>
        <TextField
          name="references"
          label={text.references}
          type="lines"
          hint={strings.referencesHint}
          value={referenceText}
          onChange={setReferences}
        />
      </details>
      {invalid !== undefined && <ErrorNote error={fieldError('references', strings.invalidReference(invalid))} />}
    </ChangeDialog>
  );
}

/** Without a subject, it sets the global level. */
export function CompatibilityDialog({ subject, current }: { subject?: string; current: string | null }) {
  const [level, setLevel] = useState((current !== null && current in LEVELS ? current : 'BACKWARD') as Level);
  return (
    <ChangeDialog
      change="set-compatibility"
      title={subject === undefined ? strings.globalCompatibility : `${text.compatibility} · ${subject}`}
      body={{ subject, level }}
      preview={({ before, isInherited }) => (
        <>
          <b>{before === level ? changeText.noChange : `${before ?? '–'} → ${level}`}</b>
          {level === 'NONE' ? <Note tone="warn">{strings.levels.NONE}</Note> : <p>{strings.levels[level]}</p>}
          {before !== level && (
            <p class="dim">
              {subject === undefined ? strings.affectsAll : isInherited && strings.stopsInheriting} {strings.futureOnly}
            </p>
          )}
        </>
      )}
      hasEffect={({ before }) => before !== level}
      submit={changeText.save}
      done={strings.levelSet(level)}
    >
      <SelectField label={text.compatibility} value={level} options={LEVELS} onChange={setLevel} />
    </ChangeDialog>
  );
}

/** A subject without `versions` is soft-deleted as a whole. */
export function DeleteDialog(props: { subject: string } & Partial<Subject>) {
  const { subject, versions = [], deletedVersions = [] } = props;
  const mayPurge = useAllowed('change', ALL_TOPICS);
  const [choice, setChoice] = useState(String(props.version ?? 'all'));
  const [isChecked, setChecked] = useState(false);
  const version = choice === 'all' ? undefined : Number(choice);
  const isSoftDeleted = version === undefined ? versions.length === 0 : !versions.includes(version);
  const permanent = isChecked || isSoftDeleted;
  const options = Object.fromEntries([
    ...versions.map((version) => [version, text.versionNumber(version)]),
    ...(mayPurge ? deletedVersions : []).map((deletedVersion) => [
      deletedVersion,
      strings.softDeletedVersion(deletedVersion),
    ]),
    ['all', strings.allVersions],
  ]);
  const remains = version !== undefined && versions.some((other) => other !== version);
  return (
    <ChangeDialog
      change="delete-schema"
      title={strings.deleteTitle(subject)}
      body={{ subject, version, permanent }}
      preview={({ versions, latestVersion, removesLatest }) => (
        <>
          <p>
            {strings.willDelete(versions.join(', '))}{' '}
            {removesLatest && (latestVersion === null ? strings.noneLeft : strings.newLatest(latestVersion))}
          </p>
          {permanent ? <Note tone="bad">{strings.permanent}</Note> : <p>{strings.soft}</p>}
        </>
      )}
      submit={permanent ? strings.deletePermanently : strings.delete}
      done={strings.deleted(subject)}
      onDone={() => versions.length > 0 && navigate(href(remains ? ['schemas', subject] : ['schemas']))}
    >
      {versions.length > 0 && (
        <SelectField label={text.version} value={choice} options={options} onChange={setChoice} />
      )}
      {mayPurge && !isSoftDeleted && (
        <Checkbox isChecked={isChecked} onChange={setChecked}>
          {strings.deletePermanently}
        </Checkbox>
      )}
    </ChangeDialog>
  );
}
