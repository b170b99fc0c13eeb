/** The warning about a filter whose result depends on the quotes or escapes of JSON strings. */
import { useEffect, useRef, useState } from 'preact/hooks';
import { type ApiError, type Output, send } from '../../api.ts';
import { Note } from '../../components/layout.tsx';
import { errorText } from '../../components/loaded.tsx';
import { strings } from './strings.ts';
import type { MessageQuery } from './use-messages.ts';

const CHECK = '/clusters/:cluster/topics/:topic/messages/quote-check';

type Step = Output<typeof CHECK, 'post'>;
type Selection = Omit<MessageQuery, 'order' | 'isolation'>;

export interface QuoteFindings {
  readonly parts: Step['quotedParts'];
  readonly error?: ApiError;
  readonly isPending?: boolean;
}

const PENDING: QuoteFindings = { parts: [], isPending: true };

async function findQuotedParts(topic: string, selection: Selection, signal: AbortSignal) {
  let step: Step | undefined;
  do step = await send('post', CHECK, { topic }, { ...selection, remaining: step?.remaining }, signal);
  while (step.quotedParts.length === 0 && step.remaining.length > 0);
  return step.quotedParts;
}

/**
 * `known` has the findings of the list. An export or a replay also covers the messages that the list has not searched, so
 * the whole selection is checked if any of `uses` is truthy. A failed check is repeated when one of them changes.
 */
export function useQuoteCheck(
  topic: string,
  selection: Selection,
  known: Step['quotedParts'],
  uses: readonly unknown[],
): QuoteFindings {
  const usesAllMatches = uses.some(Boolean);
  const id = JSON.stringify([topic, selection]);
  // Once started, a check outlasts the dialog that needed it.
  const started = useRef<string | undefined>(undefined);
  started.current = usesAllMatches || started.current === id ? id : undefined;
  const isNeeded = started.current === id && Boolean(selection.where) && known.length === 0;
  const [findings, setFindings] = useState(PENDING);
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    if (usesAllMatches && findings.error) setAttempt(attempt + 1);
  }, uses);
  useEffect(() => {
    setFindings(PENDING);
    if (!isNeeded) return;
    const running = new AbortController();
    findQuotedParts(topic, selection, running.signal).then(
      (parts) => running.signal.aborted || setFindings({ parts }),
      (error) => running.signal.aborted || setFindings({ parts: [], error }),
    );
    return () => running.abort();
  }, [id, isNeeded, attempt]);
  return isNeeded ? findings : { parts: known };
}

export function QuoteNotes({ parts, error }: QuoteFindings) {
  return (
    <>
      {parts.map((part) => (
        <Note key={part} tone="warn">
          {strings.quotedPart(part)}
        </Note>
      ))}
      {error && <Note tone="warn">{strings.quotesUnchecked(errorText(error))}</Note>}
    </>
  );
}
