// What the page knows about lessons. This file has only types, so that the browser can import it.

/** Text in both languages. The only markup is `code` and **bold**. */
export interface LessonText {
  readonly en: string;
  readonly zh: string;
}

export interface LessonSummary {
  readonly id: string;
  readonly title: LessonText;
}

/** The view in which a step's outcome can be seen. */
export interface LessonFocus {
  readonly view: 'replicas' | 'files' | 'groups' | 'quorum';
  readonly topic: string;
  readonly partition: number;
  readonly group?: string;
  /** The lookup that the Files view shows. */
  readonly lookup?: { readonly offset: number } | { readonly timestamp: number };
}

export interface LessonNote {
  /** `history`: older tutorials differ. `kts`: kts or the lab differs from Apache Kafka. `clients`: libraries differ. */
  readonly kind: 'history' | 'kts' | 'clients';
  readonly text: LessonText;
}

export interface StepOutcome {
  /** What happened and why. Its values were read from the nodes. */
  readonly text: LessonText;
  /** The values that were read, by name. */
  readonly facts: Readonly<Record<string, string>>;
  /** The index of the choice that the learner predicted. */
  readonly predicted?: number;
  /** The index of the choice that describes the facts. */
  readonly observed?: number;
}

export interface StepProgress {
  readonly text: LessonText;
  /** The label of the button that runs the step. */
  readonly button: LessonText;
  readonly question?: { readonly text: LessonText; readonly choices: readonly LessonText[] };
  /** Present once the step has run. */
  readonly outcome?: StepOutcome;
}

export interface LessonProgress extends LessonSummary {
  readonly intro: LessonText;
  readonly steps: readonly StepProgress[];
  /** The index of the next step. It equals the number of steps when the lesson is finished. */
  readonly current: number;
  /** Whether the set-up or a step is running. */
  readonly busy: boolean;
  /** The page moves here whenever `id` or `current` changes, or the set-up ends. */
  readonly focus: LessonFocus;
  /** Says that the cluster has left the lesson's path, that it was restored, or that a step failed. */
  readonly notice?: LessonText;
  /** The conclusion and the notes give answers away, so the page shows them after the last step. */
  readonly conclusion: LessonText;
  readonly notes: readonly LessonNote[];
}

export type LessonCommand =
  /** Resets the cluster and sets the lesson up. */
  | { readonly type: 'start'; readonly lesson: string }
  /** Runs a step. Any step but the current one is ignored, so a double click or a second tab does no harm. */
  | { readonly type: 'step'; readonly lesson: string; readonly step: number; readonly predicted?: number }
  /** Returns to free play, and leaves the cluster as it is. */
  | { readonly type: 'leave' };
