/**
 * The one panel of the overview that says what is wrong. It stays compact, so that the charts remain in view: the worst
 * finding is expanded, a few more take one line each, and the rest appear on request, except for lost data and rejected
 * writes, which are always listed. On a phone, the worst finding is only summarized.
 */
import { isNeverFolded, worstSeverity } from '../../../../diagnosis/harm.ts';
import { type Incident, incidentsOf, type Subjects, subjectsOf } from '../../../../diagnosis/incidents.ts';
import { useAllowed } from '../../session.ts';
import { SilenceFindingDialog, SilenceList, type SilenceTarget, silencedIncidents } from './silences.tsx';
import './diagnosis.css';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { incompleteChecks } from '../../../../diagnosis/finding.ts';
import { type Gap, type Output, type Resource, useData } from '../../api.ts';
import { CloseContext } from '../../changes/change-dialog.tsx';
import { GapNote } from '../../components/gaps.tsx';
import { Tag } from '../../components/layout.tsx';
import { errorText } from '../../components/loaded.tsx';
import { formatTime } from '../../format.ts';
import { common } from '../../strings.ts';
import { text as pageText } from '../strings.ts';
import { IncidentRow } from './finding.tsx';
import { type Change, RepairDialog } from './repairs.tsx';
import { text } from './strings.ts';

export type Diagnosis = Output<'/clusters/:cluster/diagnosis'>;

const FIRST_FINDINGS = 3;
const FIRST_BRIEF_FINDINGS = 2;
const FIRST_CHECKS = 2;
const PAGE_REFRESH_MS = 10_000;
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
function isInconclusive(diagnosis: Diagnosis): boolean {
  return (
    diagnosis.gaps.some(
      ({ reason }) => reason === 'pending' || reason === 'unreachable' || reason === 'no-controller',
    ) || incompleteChecks(diagnosis).some(({ reason }) => reason === 'failed')
  );
}

export function HealthTag({ diagnosis }: { diagnosis: Diagnosis }) {
  const { findings, silenced } = diagnosis;
  const severity = worstSeverity(findings);
  if (findings.some(({ cause }) => cause === 'quorum-lost')) return <Tag tone="bad">{common.noController}</Tag>;
  // A broker that is restarting is only a notice, but the cluster is not whole without it.
  const isDegraded = findings.some(
    (finding) =>
      (finding.cause === 'broker-down' && finding.state !== 'retired') || finding.cause === 'follower-behind',
  );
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

/** Shows the first `count` incidents and those that are never folded. The button shows the others. */
function useFolding(incidents: readonly Incident[], count: number) {
  const [showsAll, setShowsAll] = useState(false);
  const first = incidents.filter(
    ({ lead, related }, index) => index < count || (!('silence' in lead) && [lead, ...related].some(isNeverFolded)),
  );
  const button = first.length < incidents.length && (
    <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
      {showsAll ? text.fewer : text.more(incidents.length - first.length)}
    </button>
  );
  return { shown: showsAll ? incidents : first, showsAll, button };
}

interface ListProps {
  readonly incidents: readonly Incident[];
  readonly atMs: number;
  readonly isWall: boolean;
  readonly showsAll: boolean;
  /** Even the worst incident starts as one line. */
  readonly isBrief?: boolean;
  readonly onSilence: ((target: SilenceTarget) => void) | undefined;
}

function IncidentList({ incidents, atMs, isWall, showsAll, isBrief, onSilence }: ListProps) {
  const [expanded, setExpanded] = useState<Readonly<Record<string, boolean>>>({});
  // The dialog outlives its incident, which may end while the dialog is open.
  const [change, setChange] = useState<Change>();
  const isPhone = useIsPhone();
  return (
    <>
      {incidents.length > 0 && (
        <ol class={showsAll ? 'all' : undefined}>
          {incidents.map((incident, index) => {
            const { id } = incident.lead;
            const isWorst = !isBrief && index === 0 && incident.severity !== 'notice' && !('silence' in incident.lead);
            const isExpanded = expanded[id] ?? (isWorst && !isPhone);
            return (
              <IncidentRow
                key={id}
                incident={incident}
                atMs={atMs}
                isExpanded={isExpanded}
                hasSummary={isWorst && isPhone}
                onToggle={() => setExpanded({ ...expanded, [id]: !isExpanded })}
                onRepair={isWall ? undefined : setChange}
                onSilence={onSilence}
              />
            );
          })}
        </ol>
      )}
      <CloseContext.Provider value={() => setChange(undefined)}>
        {change && <RepairDialog change={change} />}
      </CloseContext.Provider>
    </>
  );
}

/** For the pages beside the overview, which need no fresh diagnosis. */
export function useDiagnosis(): Diagnosis | undefined {
  return useData('/clusters/:cluster/diagnosis', {}, { refreshMs: PAGE_REFRESH_MS }).data;
}

interface PageIncidentsProps {
  readonly diagnosis: Diagnosis | undefined;
  readonly of: (subjects: Subjects) => boolean;
  /** Gives each incident one line, for a page whose content must stay in view. */
  readonly isBrief?: boolean;
}

/** The incidents that concern one topic, group or broker. It is empty without any. */
export function PageIncidents({ diagnosis, of, isBrief = false }: PageIncidentsProps) {
  const incidents = incidentsOf(diagnosis?.findings ?? []).filter(
    (incident) => incident.severity !== 'notice' && of(subjectsOf(incident)),
  );
  const { shown, showsAll, button } = useFolding(incidents, isBrief ? FIRST_BRIEF_FINDINGS : FIRST_FINDINGS);
  return (
    <section class={`card diagnosis page-incidents ${isBrief ? 'brief' : ''}`} aria-label={text.incidents}>
      <IncidentList
        incidents={shown}
        atMs={diagnosis?.atMs ?? 0}
        isWall={false}
        showsAll={showsAll}
        isBrief={isBrief}
        onSilence={undefined}
      />
      {button && <div class="diagnosis-foot">{button}</div>}
    </section>
  );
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
  const { silenced = [], silences = [], omitted = 0, checked = [] } = resource.data ?? {};
  const skipped = resource.data ? incompleteChecks(resource.data) : [];
  const incidents = [...incidentsOf(resource.data?.findings ?? []), ...silencedIncidents(silenced)];
  const maySilence = useAllowed('change') && !isWall;
  const [target, setTarget] = useState<SilenceTarget>();
  const { shown, showsAll, button } = useFolding(incidents, FIRST_FINDINGS);
  const isPhone = useIsPhone();
  return (
    <section class="card diagnosis" aria-label={text.diagnosis}>
      <IncidentList
        incidents={shown}
        atMs={resource.data?.atMs ?? 0}
        isWall={isWall}
        showsAll={showsAll}
        onSilence={maySilence ? setTarget : undefined}
      />
      <div class="diagnosis-foot">
        <Status resource={resource} />
        {button}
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
    </section>
  );
}
