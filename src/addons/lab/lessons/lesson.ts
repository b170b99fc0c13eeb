// The form of a lesson's data file, and the shorthands in which the files are written.
import type { AddConsumerAction, LabAction, SendAction } from '../action-types.ts';
import { type Claims, type Facts, GROUP, TOPIC } from './facts.ts';
import type { LessonFocus, LessonNote, LessonSummary, LessonText } from './lesson-types.ts';

/** No choice is marked as correct. The observed choice is the one whose claims the nodes confirm. */
export type Choice = readonly [claims: Claims, text: LessonText];

export interface Step {
  /** The learner can read ahead, so this text must not answer an earlier question. */
  readonly text: LessonText;
  readonly button: LessonText;
  readonly question?: { readonly text: LessonText; readonly choices: readonly Choice[] };
  /** A function receives the facts from before the step. */
  readonly actions: readonly LabAction[] | ((facts: Facts) => readonly LabAction[]);
  readonly focus?: Partial<LessonFocus>;
  /** What `explanation` asserts. The explanation is shown only after the nodes have confirmed all of it. */
  readonly claims: Claims;
  /** `{name}` is replaced with the fact of that name. */
  readonly explanation: LessonText;
}

export interface Lesson extends LessonSummary {
  readonly intro: LessonText;
  readonly view: LessonFocus['view'];
  readonly setup: readonly LabAction[];
  readonly steps: readonly Step[];
  readonly conclusion: LessonText;
  readonly notes: readonly LessonNote[];
}

export function text(en: string, zh: string = en): LessonText {
  return { en, zh };
}

export function note(kind: LessonNote['kind'], en: string, zh: string): LessonNote {
  return { kind, text: { en, zh } };
}

export function createTopic(configs: Readonly<Record<string, string>> = {}, partitions = 1): LabAction {
  return { type: 'createTopic', topic: TOPIC, partitions, configs };
}

/** Sends one record for each word, which is `value` or `key=value`. */
export function send(words: string, options: Partial<SendAction> = {}): SendAction {
  const records = words.split(' ').map((word) => {
    const [first = '', value] = word.split('=');
    return value === undefined ? { value: first } : { key: first, value };
  });
  return { type: 'send', topic: TOPIC, records, ...options };
}

export const START_OF_2024_MS: number = Date.UTC(2024, 0, 1);

/** Like `send`, with timestamps that are one minute apart and begin `firstMinute` minutes into 2024. */
export function sendOld(words: string, firstMinute: number): SendAction {
  const action = send(words);
  const timestampOf = (index: number): number => START_OF_2024_MS + (firstMinute + index) * 60_000;
  return { ...action, records: action.records.map((record, index) => ({ ...record, timestamp: timestampOf(index) })) };
}

export function onNodes(type: Extract<LabAction, { node: number }>['type'], ...nodes: number[]): LabAction[] {
  return nodes.map((node) => ({ type, node }));
}

export function onTopic(type: 'roll' | 'compact' | 'retention'): LabAction {
  return { type, topic: TOPIC };
}

export function setConfig(key: string, value: string): LabAction {
  return { type: 'setConfig', topic: TOPIC, key, value };
}

export function addConsumer(number: number, options: Partial<AddConsumerAction> = {}): LabAction {
  return { type: 'addConsumer', name: `consumer-${number}`, group: GROUP, topic: TOPIC, ...options };
}

export function onConsumer(type: 'commit' | 'removeConsumer' | 'crashConsumer', number: number): LabAction {
  return { type, name: `consumer-${number}` };
}

export function poll(number: number, max?: number): LabAction {
  return { type: 'poll', name: `consumer-${number}`, ...(max === undefined ? {} : { max }) };
}
