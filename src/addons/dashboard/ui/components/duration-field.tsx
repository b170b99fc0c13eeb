/** A field for an age or a duration, which shows how the typed text was read. */
import { useState } from 'preact/hooks';
import { durationText, parsePeriod } from '../../../../base/duration.ts';
import { defineStrings, language } from '../language.ts';
import { Field } from './dialog.tsx';

const strings = defineStrings({
  en: {
    example: 'For example 30 min, 2 h or 3 d.',
    atMost: (duration: string) => `At most ${duration}.`,
  },
  zh: {
    example: '例如 30 分钟、2 小时或 3 天。',
    atMost: (duration) => `最长 ${duration}。`,
  },
});

const exactText = (ms: number) => durationText(ms, language, { isExact: true });

interface DurationFieldProps {
  readonly label: string;
  /** The unit of a number that is typed without one. */
  readonly unitMs: number;
  readonly initialMs?: number | undefined;
  readonly maxMs?: number;
  /** The name under which the form submits the milliseconds. */
  readonly name?: string;
  /** Receives undefined while the text is invalid. */
  readonly onChange?: (ms: number | undefined) => void;
}

export function DurationField({ label, unitMs, initialMs, maxMs = Infinity, name, onChange }: DurationFieldProps) {
  const [typed, setTyped] = useState(initialMs === undefined ? '' : exactText(initialMs));
  const read = (text: string): { ms?: number; problem?: string } => {
    const ms = parsePeriod(text.toLowerCase(), unitMs);
    if (ms === undefined) return { problem: strings.example };
    return ms > maxMs ? { problem: strings.atMost(exactText(maxMs)) } : { ms };
  };
  const onInput = ({ currentTarget: input }: { currentTarget: HTMLInputElement }) => {
    const { ms, problem = '' } = read(input.value);
    input.setCustomValidity(problem);
    setTyped(input.value);
    onChange?.(ms);
  };
  const { ms, problem = maxMs < Infinity ? strings.atMost(exactText(maxMs)) : strings.example } = read(typed);
  return (
    <Field label={label} hint={ms === undefined || exactText(ms) === typed ? problem : `= ${exactText(ms)}`}>
      <input class="field" required autocomplete="off" value={typed} onInput={onInput} />
      {name && <input type="hidden" name={name} value={ms} />}
    </Field>
  );
}
