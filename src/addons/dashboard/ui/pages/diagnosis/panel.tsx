/**
 * The one panel of the overview that says what is wrong. It stays compact, so that the charts remain in view: the worst
 * finding is expanded, a few more take one line each, and the rest appear on request. On a phone, the worst finding
 * is only summarized.
 */
import { useAllowed } from '../../session.ts';
import { SilenceFindingDialog, SilenceList, type SilenceTarget } from './silences.tsx';
import './diagnosis.css';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Gap, Output, Resource } from '../../api.ts';
import { CloseContext } from '../../changes/change-dialog.tsx';
import { GapNote } from '../../components/gaps.tsx';
import { Tag } from '../../components/layout.tsx';
import { errorText } from '../../components/loaded.tsx';
import { formatTime } from '../../format.ts';
import { common } from '../../strings.ts';
import { text as pageText } from '../strings.ts';
import { FindingRow } from './finding.tsx';
import { type Change, RepairDialog } from './repairs.tsx';
import { text } from './strings.ts';

export type Diagnosis = Output<'/clusters/:cluster/diagnosis'>;

const FIRST_FINDINGS = 3;
const FIRST_CHECKS = 2;
/** The same width as in the style sheets. */
const PHONE = matchMedia('(max-width: 760px)');

function useIsPhone(): boolean {
  const [isPhone, setIsPhone] = useState(PHONE.matches);
  useEffect(() => {
    const update = () => setIsPhone(PHONE.matches);
    PHONE.addEventListener('change', update);
    return () => PHONE.removeEventListener('change', update);
  }, []);
  return isPhone;
}

/** Whether a problem could have gone unnoticed because a part of the cluster does not respond. */
function isInconclusive({ gaps, skipped }: Diagnosis): boolean {
  return (
    gaps.some(({ reason }) => reason === 'pending' || reason === 'unreachable' || reason === 'no-controller') ||
    skipped.some(({ reason }) => reason === 'failed')
  );
}

export function HealthTag({ diagnosis }: { diagnosis: Diagnosis }) {
  const { findings, silenced } = diagnosis;
  const severity = findings[0]?.severity;
  if (findings[0]?.cause === 'quorum-lost') return <Tag tone="bad">{common.noController}</Tag>;
  // A broker that is restarting is only a notice, but the cluster is not whole without it.
  const isDegraded = findings.some(({ cause }) => cause === 'broker-down' || cause === 'follower-behind');
  if (isDegraded) return <Tag tone={severity === 'critical' ? 'bad' : 'warn'}>{pageText.degraded}</Tag>;
  if (severity === 'critical' || severity === 'warning') {
    return <Tag tone={severity === 'critical' ? 'bad' : 'warn'}>{text.needsAttention}</Tag>;
  }
  if (silenced.length > 0)
    return <Tag tone={isInconclusive(diagnosis) ? 'warn' : 'plain'}>{text.silencedCount(silenced.length)}</Tag>;
  if (isInconclusive(diagnosis)) return <Tag tone="warn">{pageText.healthUnknown}</Tag>;
  if (findings.some(({ cause }) => cause.endsWith('-skewed'))) return <Tag tone="plain">{text.unbalanced}</Tag>;
  return diagnosis.isComplete ? <Tag tone="ok">{pageText.healthy}</Tag> : <Tag tone="plain">{text.partlyChecked}</Tag>;
}

function Coverage({ checked, skipped, gaps }: Pick<Diagnosis, 'checked' | 'skipped'> & { gaps: readonly Gap[] }) {
  if (checked.length + skipped.length + gaps.length === 0) return null;
  const namesOf = (some: typeof skipped) => [...new Set(some.map(({ check }) => text.checks[check]))];
  const names = namesOf(skipped);
  const parts = [
    checked.length > 0 && text.checkedCount(checked.length),
    gaps.length > 0 && text.missingFigures,
    names.length > 0 && text.notChecked(text.list(names.slice(0, FIRST_CHECKS), names.length)),
  ];
  return (
    <details>
      <summary>{parts.filter(Boolean).join(' · ')}</summary>
      {checked.length > 0 && <p>{text.checked(text.list(checked.map((check) => text.checks[check]).sort()))}</p>}
      {[...Map.groupBy(skipped, ({ reason }) => reason)].map(([reason, some]) => (
        <p key={reason}>{text.skipped(text.list(namesOf(some)), text.reasons[reason])}</p>
      ))}
      <GapNote gaps={gaps} />
    </details>
  );
}

/** Within a severity, the first finding of each cause comes first, so that one frequent cause does not hide the others. */
function variedFirst(findings: Diagnosis['findings']): Diagnosis['findings'] {
  return [...Map.groupBy(findings, ({ severity }) => severity).values()].flatMap((some) => {
    const byCause = [...Map.groupBy(some, ({ cause }) => cause).values()];
    return [...byCause.flatMap((same) => same.slice(0, 1)), ...byCause.flatMap((same) => same.slice(1))];
  });
}

function Status({ resource: { data, gaps, error, loadedAtMs } }: { resource: Resource<Diagnosis> }) {
  if (error !== undefined) {
    return (
      <span class="text-bad" role="alert">
        {errorText(error)} {data && common.stale(formatTime(loadedAtMs))}
      </span>
    );
  }
  if (data === undefined) return <span>{text.checking}</span>;
  if (data.findings.length > 0) return null;
  if (data.silenced.length > 0) return data.isComplete ? <b>{text.noOthers}</b> : null;
  if (gaps.length > 0 || !data.isComplete) return <b>{text.noneInChecked}</b>;
  const isEarly = data.skipped.some(({ reason }) => reason === 'too-early');
  return <b class="text-ok">{isEarly ? text.noneYet : text.noProblems}</b>;
}

interface PanelProps {
  readonly resource: Resource<Diagnosis>;
  /** What the rest of the page lacks. */
  readonly gaps: readonly Gap[];
  readonly isWall: boolean;
  /** Links to other things that need attention. */
  readonly children: ComponentChildren;
}

export function DiagnosisPanel({ resource, gaps, isWall, children }: PanelProps) {
  const { silenced = [], silences = [], omitted = 0, checked = [], skipped = [] } = resource.data ?? {};
  const findings = [...variedFirst(resource.data?.findings ?? []), ...silenced];
  const maySilence = useAllowed('change') && !isWall;
  const [target, setTarget] = useState<SilenceTarget>();
  const [expanded, setExpanded] = useState<Readonly<Record<string, boolean>>>({});
  const [showsAll, setShowsAll] = useState(false);
  // The dialog outlives its finding, which may end while the dialog is open.
  const [change, setChange] = useState<Change>();
  const isPhone = useIsPhone();
  const shown = showsAll ? findings : findings.slice(0, FIRST_FINDINGS);
  return (
    <section class="card diagnosis" aria-label={text.diagnosis}>
      {shown.length > 0 && (
        <ol class={showsAll ? 'all' : undefined}>
          {shown.map((finding, index) => {
            const isWorst = index === 0 && finding.severity !== 'notice' && !('silence' in finding);
            const isExpanded = expanded[finding.id] ?? (isWorst && !isPhone);
            return (
              <FindingRow
                key={finding.id}
                finding={finding}
                isExpanded={isExpanded}
                hasSummary={isWorst && isPhone}
                onToggle={() => setExpanded({ ...expanded, [finding.id]: !isExpanded })}
                onRepair={isWall ? undefined : setChange}
                onSilence={maySilence ? setTarget : undefined}
              />
            );
          })}
        </ol>
      )}
      <div class="diagnosis-foot">
        <Status resource={resource} />
        {findings.length > FIRST_FINDINGS && (
          <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
            {showsAll ? text.fewer : text.more(findings.length - FIRST_FINDINGS)}
          </button>
        )}
        {omitted > 0 && <span>{text.omitted(omitted)}</span>}
        {children}
        <Coverage checked={checked} skipped={skipped} gaps={[...resource.gaps, ...gaps]} />
        <SilenceList silences={silences} mayEnd={maySilence} />
        {maySilence && !isPhone && resource.data && (
          <button type="button" class="link" onClick={() => setTarget('maintenance')}>
            {text.planMaintenance}
          </button>
        )}
      </div>
      {target && <SilenceFindingDialog target={target} onClose={() => setTarget(undefined)} />}
      <CloseContext.Provider value={() => setChange(undefined)}>
        {change && <RepairDialog change={change} />}
      </CloseContext.Provider>
    </section>
  );
}
