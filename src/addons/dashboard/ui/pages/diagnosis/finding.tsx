/** One incident: its cause and best repair on one line, below them its figures and what to do, and folded away the rest. */

import { Fragment } from 'preact';
import type { BrokerShare, Finding, Link, PossibleCause, Symptom } from '../../../../diagnosis/finding.ts';
import { durationOf, type Incident, symptomsOf } from '../../../../diagnosis/incidents.ts';
import type { SilencedFinding } from '../../../../diagnosis/silences/silence.ts';
import { text as changeText } from '../../changes/strings.ts';
import { CommandLine, ShellLine } from '../../components/command-line.tsx';
import { Tag } from '../../components/layout.tsx';
import { formatBytes, formatCount, formatDuration, formatTime } from '../../format.ts';
import { href } from '../../router.ts';
import { isAllowed, type Session, useSession } from '../../session.ts';
import { Bar } from '../status.tsx';
import { adviceText, possibleCauseText, wordingOf } from './causes.ts';
import { adviceOf, buttonClass, type Change, isChange, labelOf, mayMake } from './repairs.tsx';
import { SilenceNote, type SilenceTarget } from './silences.tsx';
import { text } from './strings.ts';

const TONES = { critical: 'bad', warning: 'warn', notice: 'plain' } as const;
const MAX_NAMES = 3;
const MAX_BARS = 6;

function urlOf(link: Link): string {
  switch (link.to) {
    case 'broker':
      return href(['brokers', link.broker]);
    case 'topic':
      return href(['topics', link.topic], { tab: 'partitions' });
    case 'group':
      return href(['groups', link.group]);
    case 'connector':
      return href(['connectors', link.connector]);
    case 'mirror':
      return href(['mirrors', link.mirror]);
    case 'record': {
      const { topic, partition, offset } = link;
      return href(['topics', topic], { partition, from: offset, order: 'oldest', message: `${partition}:${offset}` });
    }
    case 'transaction':
      return href(['transactions']);
    default:
      return href([link.to]);
  }
}

/** A link to a page that the user may not open leads to the topic instead. */
function allowedLink(session: Session, link: Link): Link {
  const isDenied =
    (link.to === 'record' && !isAllowed(session, 'read-messages', { topic: link.topic })) ||
    (link.to === 'transaction' && !isAllowed(session, 'view'));
  return isDenied ? { to: 'topic', topic: link.topic } : link;
}

function SymptomItem({ symptom }: { symptom: Symptom }) {
  if (symptom.symptom === 'groups-unavailable') return <li>{text.symptoms[symptom.symptom]}</li>;
  if (symptom.symptom === 'brokers-down') {
    return <li>{text.symptoms[symptom.symptom](symptom.brokers.length, text.list(symptom.brokers))}</li>;
  }
  const { count } = symptom;
  const isOfGroups = 'groups' in symptom;
  const names = isOfGroups ? symptom.groups : symptom.partitions.map(({ topic, partition }) => `${topic}-${partition}`);
  const url = isOfGroups
    ? href(count === 1 ? ['groups', ...names] : ['groups'])
    : href(['topics'], { show: 'unhealthy' });
  return (
    <li>
      {text.symptoms[symptom.symptom](count)} <a href={url}>{text.list(names.slice(0, MAX_NAMES), count)}</a>
    </li>
  );
}

/** With many brokers, only those with the largest and the smallest shares are drawn. */
function Shares({ shares, format }: { shares: readonly BrokerShare[]; format: (value: number) => string }) {
  const sorted = shares.toSorted((a, b) => b.value - a.value);
  const shown = shares.length > MAX_BARS ? sorted.toSpliced(MAX_BARS / 2, shares.length - MAX_BARS) : shares;
  return (
    <div class="finding-shares">
      {shown.map(({ broker, value }) => (
        <span key={broker}>
          <span class="dim">{changeText.broker(broker)}</span>{' '}
          <Bar kind="meter" share={value / (sorted[0]?.value || 1)} /> {format(value)}
        </span>
      ))}
    </div>
  );
}

function PossibleCauses({ names }: { names: readonly PossibleCause[] }) {
  return (
    <>
      <p>
        <b>{text.possibleCauses}</b>
      </p>
      <ul class="finding-causes">
        {names.map((name) => (
          <li key={name}>{possibleCauseText(name)}</li>
        ))}
      </ul>
    </>
  );
}

/** Shows the evidence with its figures, and since when and whom the incident affects. */
function Extent({ incident, atMs }: { incident: Incident; atMs: number }) {
  const { lead } = incident;
  const [, evidence] = wordingOf(lead);
  const duration = durationOf(lead, atMs);
  const symptoms = symptomsOf(incident);
  const span = formatDuration(duration?.ms ?? null);
  const since = duration?.isExact
    ? text.since(formatTime(atMs - duration.ms), span)
    : duration && !evidence.includes(span) && text.atLeast(span);
  return (
    <>
      {evidence && <p>{evidence}</p>}
      {'shares' in lead && (
        <Shares shares={lead.shares} format={lead.cause === 'disk-skewed' ? formatBytes : formatCount} />
      )}
      {(since || symptoms.length > 0) && (
        <ul>
          {since && <li>{since}</li>}
          {symptoms.map((symptom) => (
            <SymptomItem key={symptom.symptom} symptom={symptom} />
          ))}
        </ul>
      )}
    </>
  );
}

function Summary({ finding }: { finding: Finding }) {
  const [worst] = finding.symptoms;
  if (worst === undefined) return <p>{wordingOf(finding)[1]}</p>;
  return (
    <ul>
      <SymptomItem symptom={worst} />
    </ul>
  );
}

interface IncidentProps {
  /** Either all of its findings are silenced, or none. */
  readonly incident: Incident;
  readonly atMs: number;
  /** Undefined if the user may not change silences. */
  readonly onSilence: ((target: SilenceTarget) => void) | undefined;
  readonly isExpanded: boolean;
  /** While collapsed, the row shows its worst symptom or else its evidence, and the advice unless it has a button. */
  readonly hasSummary: boolean;
  readonly onToggle: () => void;
  /** Undefined on the wall display, which has no buttons. */
  readonly onRepair: ((change: Change) => void) | undefined;
}

export function IncidentRow({ incident, atMs, isExpanded, hasSummary, onToggle, onRepair, onSilence }: IncidentProps) {
  const session = useSession();
  const { lead: finding, related, severity } = incident;
  const { repairs } = finding;
  const silences = [finding, ...related].flatMap((member: Finding | SilencedFinding) =>
    'silence' in member ? member.silence : [],
  );
  const [silence] = silences;
  const tone = silence ? 'plain' : TONES[severity];
  const [title] = wordingOf(finding);
  const link = allowedLink(session, finding.link);
  const changes = onRepair ? repairs.filter(isChange) : [];
  const allowed = changes.filter((change) => mayMake(session, change));
  const command = allowed.length === 0 ? changes[0]?.command : undefined;
  const advised = repairs.filter(adviceOf);
  // A fallback such as draining a broker is offered only beside the advice that comes before it.
  const offered = isExpanded ? allowed : allowed.filter((change) => !silence && change === repairs[0]);
  // A repair that has a condition follows that condition, and never appears in the header.
  const buttons = offered.filter((change) => !advised.includes(change));
  const buttonOf = (change: Change) => (
    <button
      key={labelOf(change)}
      type="button"
      class={buttonClass(change, (isExpanded || hasSummary) && change === repairs[0])}
      onClick={() => onRepair?.(change)}
    >
      {labelOf(change)}
    </button>
  );
  const adviceLines = advised.map((repair, at) => (
    <Fragment key={adviceOf(repair)}>
      <p>
        {at === 0 && <b>{buttons[0] === repairs[0] ? text.tip : text.whatToDo}</b>}
        {adviceOf(repair)}
      </p>
      {isExpanded && onRepair && repair.command && adviceText(repair) && <CommandLine args={repair.command} />}
      {isExpanded && repair.hostCommand && <ShellLine line={repair.hostCommand} />}
      {isExpanded && allowed.filter((change) => change === repair).map(buttonOf)}
    </Fragment>
  ));
  const isFolded = (at: number) => at > 0 && !allowed.some((change) => change === advised[at]);
  const foldedAdvice = adviceLines.filter((_, at) => isFolded(at));
  const hasDetails = finding.possibleCauses !== undefined || foldedAdvice.length + related.length > 0;
  return (
    <li class={`finding ${tone}`}>
      <div class="finding-head">
        <button type="button" class="finding-title" aria-expanded={isExpanded} onClick={onToggle}>
          <Tag tone={tone}>{silence ? text.silenced : text.severities[severity]}</Tag>
          <b>{title}</b>
        </button>
        {isExpanded && !silence && onSilence && (
          <button type="button" class="link" onClick={() => onSilence([finding, ...related])}>
            {text.silence}
          </button>
        )}
        {link.to !== 'none' && urlOf(link) !== location.pathname && <a href={urlOf(link)}>{text.links[link.to]} →</a>}
        {buttons.map(buttonOf)}
      </div>
      {silence && (
        <div class="finding-body">
          <SilenceNote silences={silences} mayEnd={onSilence !== undefined} />
        </div>
      )}
      {hasSummary && !isExpanded && (
        <div class="finding-body">
          <Summary finding={finding} />
          {buttons.length === 0 && adviceLines}
        </div>
      )}
      {isExpanded && (
        <div class="finding-body">
          <Extent incident={incident} atMs={atMs} />
          {adviceLines.filter((_, at) => !isFolded(at))}
          {command && <CommandLine args={command} />}
          <details class="finding-details" hidden={!hasDetails}>
            <summary>{text.details(related.length)}</summary>
            {finding.possibleCauses && <PossibleCauses names={finding.possibleCauses} />}
            {foldedAdvice}
            {related.map((relatedFinding) => (
              <p key={relatedFinding.id}>
                <a href={urlOf(allowedLink(session, relatedFinding.link))}>{wordingOf(relatedFinding)[0]}</a>{' '}
                {onRepair &&
                  relatedFinding.repairs
                    .filter(isChange)
                    .filter((change) => !adviceOf(change) && mayMake(session, change))
                    .map(buttonOf)}{' '}
                {!silence && onSilence && (
                  <button type="button" class="link" onClick={() => onSilence([relatedFinding])}>
                    {text.silence}
                  </button>
                )}
              </p>
            ))}
          </details>
        </div>
      )}
    </li>
  );
}
