/**
 * The search that Ctrl-K opens. It finds topics, groups, pages and actions by name. An action on one topic, group or
 * broker asks for it in a second step.
 */

import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { type Output, useData } from './api.ts';
import { Dialog } from './components/dialog.tsx';
import { ACTIONS, type Action, visiblePages } from './features.ts';
import { text } from './pages/strings.ts';
import { href, navigate, pathSegments } from './router.ts';
import { isAllowed, type Session, useSession } from './session.ts';
import { common } from './strings.ts';

type Found = Pick<Output<'/clusters/:cluster/search'>, 'topics' | 'groups' | 'brokers'>;
type TargetKind = keyof Found;

interface Result {
  readonly name: string;
  readonly kind: string;
  readonly url: string;
  /** Choosing the result asks for the target of this action, instead of opening `url`. */
  readonly next?: Action | undefined;
}

const NOTHING_FOUND: Found = { topics: [], groups: [], brokers: [] };
const KINDS = { topics: text.topic, groups: text.group, brokers: text.broker };

function contains(name: string, q: string): boolean {
  return name.toLowerCase().includes(q.trim().toLowerCase());
}

/** The response to the previous search is filtered too, so that Enter never opens a result of an earlier search. */
function searchResults(session: Session, found: Found, q: string): Result[] {
  const hasWords = (words: string) => q.split(' ').every((word) => contains(words, word));
  return [
    ...(['topics', 'groups'] as const).flatMap((kind) =>
      found[kind]
        .filter((name) => contains(name, q))
        .map((name) => ({ name, kind: KINDS[kind], url: href([kind, name]) })),
    ),
    ...visiblePages(session).flatMap(({ path, navigation }) =>
      navigation && hasWords(`${navigation.label} ${path || 'overview'}`)
        ? [{ name: navigation.label, kind: '', url: href(path ? [path] : []) }]
        : [],
    ),
    ...ACTIONS.filter(({ permission, resource }) => isAllowed(session, permission, resource))
      .filter(({ name, keywords }) => hasWords(`${common.actions[name]} ${keywords}`))
      .map((action) => ({
        name: `${common.actions[action.name]}${action.needsTarget ? '…' : ''}`,
        kind: common.action,
        url: href([action.path], action.needsTarget ? {} : { action: action.name }),
        next: action.needsTarget ? action : undefined,
      })),
  ];
}

/** The target whose page is open comes first. */
function targetResults(session: Session, found: Found, q: string, action: Action): Result[] {
  const kind = action.path as TargetKind;
  const [, , section, current] = pathSegments();
  const names = new Set([...(section === kind && current !== undefined ? [current] : []), ...found[kind].map(String)]);
  const resourceOf = (name: string) => ({ topics: { topic: name }, groups: { group: name }, brokers: undefined })[kind];
  return [...names]
    .filter((name) => contains(name, q) && isAllowed(session, action.permission, resourceOf(name)))
    .map((name) => ({ name, kind: KINDS[kind], url: href([kind, name], { action: action.name }) }));
}

interface ResultsProps {
  readonly action: Action | undefined;
  readonly onAction: (action: Action | undefined) => void;
  readonly onClose: () => void;
}

function Results({ action, onAction, onClose }: ResultsProps) {
  const [q, setQ] = useState('');
  const session = useSession();
  const [selected, setSelected] = useState(0);
  const found = useData('/clusters/:cluster/search', { q }, { refreshMs: 0 }).data ?? NOTHING_FOUND;
  const results = action ? targetResults(session, found, q, action) : searchResults(session, found, q);
  const hint = action ? common.choose[action.path as TargetKind] : common.searchHint;
  const search = (text: string) => {
    setQ(text);
    setSelected(0);
  };
  const choose = (event: Event, { next }: Result) => {
    if (next === undefined) return onClose();
    event.preventDefault();
    onAction(next);
    search('');
    document.querySelector<HTMLElement>('dialog:has(.results) input')?.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Backspace' && q === '') return onAction(undefined);
    const step = { ArrowDown: 1, ArrowUp: results.length - 1 }[event.key];
    const result = results[selected];
    if (result === undefined || event.isComposing || (step === undefined && event.key !== 'Enter')) return;
    event.preventDefault();
    if (step !== undefined) return setSelected((selected + step) % results.length);
    if (result.next === undefined) navigate(result.url);
    choose(event, result);
  };
  useEffect(
    () => void document.querySelector('.results [aria-current]')?.scrollIntoView({ block: 'nearest' }),
    [selected],
  );
  return (
    <div class="card-body">
      <input
        class="field"
        aria-label={hint}
        placeholder={hint}
        maxLength={300}
        value={q}
        onInput={({ currentTarget }) => search(currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <div class="results">
        {results.map((result, index) => (
          <a
            key={`${result.name} ${result.url}`}
            href={result.url}
            aria-current={index === selected || undefined}
            onClick={(event) => choose(event, result)}
          >
            <span>{result.name}</span>
            <small class="dim">{result.kind}</small>
          </a>
        ))}
        {results.length === 0 && <p class="dim">{common.noMatches}</p>}
      </div>
    </div>
  );
}

export function Palette({ hasButton = true }) {
  const [isOpen, setOpen] = useState(false);
  const [action, setAction] = useState<Action>();
  const close = () => {
    setOpen(false);
    setAction(undefined);
  };
  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      setOpen(true);
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
  return (
    <>
      {hasButton && (
        <button type="button" class="field finder" onClick={() => setOpen(true)}>
          {common.search} <kbd>{/Mac/.test(navigator.userAgent) ? '⌘' : 'Ctrl'} K</kbd>
        </button>
      )}
      {isOpen && (
        <Dialog title={action ? common.actions[action.name] : common.search} onClose={close}>
          <Results action={action} onAction={setAction} onClose={close} />
        </Dialog>
      )}
    </>
  );
}
