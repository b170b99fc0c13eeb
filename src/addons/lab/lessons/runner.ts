// Plays lessons on the lab's cluster. An explanation is shown only after the nodes have confirmed its claims.
// There is one way to recover from anything that a learner or a client has done: reset, and replay the finished steps.
import { asError } from '../../../base/as-error.ts';
import { excerpt } from '../../../base/excerpt.ts';
import { KtsError } from '../../../base/kts-error.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { Deadline, pause } from '../../../runtime/scheduling/deadline.ts';
import type { LabAction } from '../action-types.ts';
import { LESSONS } from './catalog.ts';
import { type Claims, contradicted, type FactSource, type Facts, GROUP, readFacts, TOPIC } from './facts.ts';
import { type Lesson, type Step, text } from './lesson.ts';
import type { LessonCommand, LessonProgress, LessonText, StepOutcome } from './lesson-types.ts';
import { remainingAfter } from './manual-steps.ts';

const CONFIRM_TIMEOUT_MS = 4000;
const POLL_MS = 15;
/** The facts that reveal the work of an outside client. */
const GUARDED_FACTS = ['logEndOffsets', 'logStartOffset', 'leader', 'memberCount', 'committedOffset'];
const PLACEHOLDER = /\{([\w.-]+)\}/g;
/** A fact separates the items of a list with commas. */
const AS_PROSE = {
  en: (fact: string) => fact.replace(/, (?=[^,]*$)/, ' and '),
  zh: (fact: string) => fact.replaceAll(', ', '、'),
};

const OFF_PATH = text(
  'You have left the lesson’s path, which is fine. The next step first resets the cluster and repeats the earlier steps.',
  '你已偏离课程的步骤，这没有关系。执行下一步时，会先重置集群并重做之前的步骤。',
);
const RESTORED = text(
  'The cluster had changed, so the lab reset it and repeated the earlier steps.',
  '集群状态已经改变，因此实验室重置了集群，并重做了之前的步骤。',
);

export interface LessonHost extends FactSource {
  readonly cluster: { readonly nodes: { readonly runtime: Runtime } };
  act(action: LabAction): Promise<unknown>;
}

/** The state from which the next step starts. */
interface Checkpoint {
  /** The actions of the next step that have not run yet. */
  readonly actions: readonly LabAction[];
  readonly claims: Claims;
}

interface Session {
  readonly lesson: Lesson;
  readonly outcomes: StepOutcome[];
  /** Undefined if the cluster has left the lesson's path. */
  checkpoint?: Checkpoint | undefined;
  notice?: LessonText | undefined;
}

/** The caller runs one command or action at a time. */
export class LessonRunner {
  readonly #host: LessonHost;
  #session: Session | undefined;
  #isBusy = false;

  constructor(host: LessonHost) {
    this.#host = host;
  }

  /** If no action is running, a change in the cluster is an outside client's, and the notice warns of the reset. */
  progress({ isIdle = false }: { readonly isIdle?: boolean } = {}): LessonProgress | undefined {
    if (this.#session === undefined) return undefined;
    const { lesson, outcomes, checkpoint } = this.#session;
    const isWaiting = isIdle && checkpoint !== undefined && outcomes.length < lesson.steps.length;
    const notice = isWaiting && !this.#isOnPath(this.#session) ? OFF_PATH : this.#session.notice;
    const { view, setup: _, steps, ...texts } = lesson;
    return {
      ...texts,
      steps: steps.map(({ text, button, question }, index) => ({
        text,
        button,
        ...(question && { question: { text: question.text, choices: question.choices.map(([, label]) => label) } }),
        ...(outcomes[index] && { outcome: outcomes[index] }),
      })),
      current: outcomes.length,
      busy: this.#isBusy,
      focus: { view, topic: TOPIC, partition: 0, group: GROUP, ...steps[outcomes.length - 1]?.focus },
      ...(notice && { notice }),
    };
  }

  async run(command: LessonCommand): Promise<void> {
    if (command.type === 'leave') {
      this.#session = undefined;
      return;
    }
    const lesson = lessonOf(command.lesson);
    if (command.type === 'start') this.#session = { lesson, outcomes: [] };
    const session = this.#session;
    if (session?.lesson !== lesson) return;
    if (command.type === 'start') return this.#work(session, () => this.#replay(session));
    const { step: index, predicted } = command;
    const step = lesson.steps[index];
    if (step === undefined || index !== session.outcomes.length) return;
    if (predicted !== undefined && step.question?.choices[predicted] === undefined) {
      throw new KtsError(`step ${index} of lesson '${lesson.id}' has no choice ${predicted}`);
    }
    await this.#work(session, async () => {
      if (!this.#isOnPath(session)) {
        await this.#replay(session);
        session.notice = RESTORED;
      }
      await this.#play(session, index, predicted);
    });
  }

  /** Takes note of a free-play action that has run. The learner may do a step by hand instead of using its button. */
  async noteAction(action: LabAction): Promise<void> {
    const session = this.#session;
    if (session === undefined || session.outcomes.length === session.lesson.steps.length) return;
    // The page lets the lab name a new consumer.
    const named = action.type === 'addConsumer' ? { name: this.#host.consumers.at(-1)?.name ?? '', ...action } : action;
    const actions = session.checkpoint && remainingAfter(named, session.checkpoint.actions);
    session.checkpoint = actions && { actions, claims: {} };
    if (actions === undefined) session.notice = OFF_PATH;
    else if (actions.length === 0) await this.#work(session, () => this.#play(session, session.outcomes.length));
  }

  async #work(session: Session, work: () => Promise<void>): Promise<void> {
    this.#isBusy = true;
    session.notice = undefined;
    try {
      await work();
    } catch (error) {
      session.checkpoint = undefined;
      session.notice = failureNotice(error);
    } finally {
      this.#isBusy = false;
    }
  }

  #isOnPath({ checkpoint, lesson, outcomes }: Session): boolean {
    const facts = readFacts(this.#host, lesson.steps[outcomes.length - 1]?.focus?.lookup);
    return checkpoint !== undefined && contradicted(checkpoint.claims, facts).length === 0;
  }

  /** The outcomes are read again, because a new cluster may choose other controllers and producer ids. */
  async #replay(session: Session): Promise<void> {
    await this.#host.act({ type: 'reset' });
    for (const action of session.lesson.setup) await this.#host.act(action);
    session.checkpoint = checkpointOf(session.lesson.steps[0], readFacts(this.#host), {});
    for (const [index, { predicted }] of session.outcomes.entries()) await this.#play(session, index, predicted);
  }

  async #play(session: Session, index: number, predicted?: number): Promise<void> {
    const step = session.lesson.steps[index] as Step;
    for (const action of session.checkpoint?.actions ?? []) await this.#host.act(action);
    const outcome = outcomeOf(step, await this.#confirm(step));
    session.outcomes[index] = predicted === undefined ? outcome : { ...outcome, predicted };
    session.checkpoint = checkpointOf(session.lesson.steps[index + 1], readFacts(this.#host), outcome.facts);
  }

  /** Waits until the nodes confirm the step's claims, because followers learn of a change a moment after the leader. */
  async #confirm({ claims, focus }: Step): Promise<Facts> {
    const { runtime } = this.#host.cluster.nodes;
    const deadline = new Deadline(runtime, CONFIRM_TIMEOUT_MS);
    for (;;) {
      const facts = readFacts(this.#host, focus?.lookup);
      const [name] = contradicted(claims, facts);
      if (name === undefined) return facts;
      if (deadline.passed)
        throw new KtsError(`timed out: ${name} is '${facts[name] ?? ''}' instead of '${claims[name]}'`);
      await pause(runtime, POLL_MS);
    }
  }
}

function lessonOf(id: string): Lesson {
  const lesson = LESSONS.find((each) => each.id === id);
  if (lesson !== undefined) return lesson;
  throw new KtsError(`unknown lesson '${excerpt(id, 40)}'; use one of ${LESSONS.map((each) => each.id).join(', ')}`);
}

function pick(facts: Facts, names: readonly string[]): Facts {
  return Object.fromEntries(names.map((name) => [name, facts[name] ?? '']));
}

function checkpointOf(next: Step | undefined, facts: Facts, shown: Facts): Checkpoint {
  const actions = typeof next?.actions === 'function' ? next.actions(facts) : (next?.actions ?? []);
  return { actions, claims: { ...pick(facts, GUARDED_FACTS), ...shown } };
}

function outcomeOf({ claims, explanation, question }: Step, facts: Facts): StepOutcome {
  const fill = (language: keyof LessonText): string =>
    explanation[language].replace(PLACEHOLDER, (_, name: string) => AS_PROSE[language](facts[name] ?? ''));
  const quoted = [...explanation.en.matchAll(PLACEHOLDER)].map(([, name]) => name as string);
  const observed = question?.choices.findIndex(([choice]) => contradicted(choice, facts).length === 0) ?? -1;
  return {
    text: text(fill('en'), fill('zh')),
    facts: pick(facts, [...Object.keys(claims), ...quoted]),
    ...(observed >= 0 && { observed }),
  };
}

function failureNotice(error: unknown): LessonText {
  // The message may quote a client's records, which must not become markup.
  const reason = excerpt(asError(error).message, 200).replace(/[`*]/g, '');
  return text(
    `The cluster did not reach the state that the lesson describes: \`${reason}\`. If your own clients use this cluster, stop them. Then run the step again, which resets the cluster first.`,
    `集群没有达到课程描述的状态：\`${reason}\`。如果你自己的客户端正在使用这个集群，请先停止它们。然后重新执行这一步，集群会先被重置。`,
  );
}
