/** The side panel: the list of lessons, or the steps of the current one. The server owns the progress. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Note } from '../../dashboard/ui/components/layout.tsx';
import { language, switchLanguage } from '../../dashboard/ui/language.ts';
import { common } from '../../dashboard/ui/strings.ts';
import { switchTheme } from '../../dashboard/ui/theme.ts';
import type { LabState } from '../api-types.ts';
import type { LessonProgress, LessonSummary, LessonText, StepProgress } from '../lessons/lesson-types.ts';
import { commandLesson } from './connection.ts';
import { Button } from './controls.tsx';
import { text } from './strings.ts';

const start = ({ id }: LessonSummary) => commandLesson({ type: 'start', lesson: id });
const leave = () => commandLesson({ type: 'leave' });

/** Renders `code` and **bold**. Everything else stays text. */
function prose(source: LessonText | string = '') {
  return (typeof source === 'string' ? source : source[language])
    .split(/(`[^`]+`|\*\*[^*]+\*\*)/)
    .map((part, index) => {
      if (index % 2 === 0) return part;
      return part.startsWith('`') ? (
        <code key={index}>{part.slice(1, -1)}</code>
      ) : (
        <b key={index}>{part.slice(2, -2)}</b>
      );
    });
}

function closeOnEscape({ key, currentTarget }: KeyboardEvent): void {
  if (key !== 'Escape') return;
  const menu = currentTarget as HTMLDetailsElement;
  menu.open = false;
  menu.querySelector('summary')?.focus();
}

function Outcome({ question, outcome }: StepProgress) {
  if (outcome === undefined) return null;
  const { predicted, observed } = outcome;
  const isRight = predicted === observed;
  return (
    <div class="outcome">
      {question && predicted !== undefined && (
        <>
          <p class="dim">{prose(question.text)}</p>
          <p>
            <b class={isRight ? 'text-ok' : 'text-warn'}>
              {isRight ? `✓ ${text.predictedRight}` : `✗ ${text.predictedWrong}`}
            </b>{' '}
            {prose(question.choices[predicted])}
          </p>
          {!isRight && observed !== undefined && (
            <p>
              <b>{text.observed}</b> {prose(question.choices[observed])}
            </p>
          )}
        </>
      )}
      <p>{prose(outcome.text)}</p>
    </div>
  );
}

function CurrentStep({ lesson, step, isBusy }: { lesson: LessonProgress; step: StepProgress; isBusy: boolean }) {
  const submit = (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    const choice = new FormData(event.currentTarget as HTMLFormElement).get('choice');
    commandLesson({
      type: 'step',
      lesson: lesson.id,
      step: lesson.current,
      ...(choice !== null && { predicted: Number(choice) }),
    });
  };
  return (
    <form class="ask" tabIndex={-1} onSubmit={submit}>
      <p>{prose(step.text)}</p>
      {step.question && (
        <fieldset>
          <legend>{prose(step.question.text)}</legend>
          {step.question.choices.map((choice, index) => (
            <label key={index} class="field">
              <input type="radio" name="choice" value={index} required />
              <span>{prose(choice)}</span>
            </label>
          ))}
        </fieldset>
      )}
      <button type="submit" class="button primary" aria-disabled={isBusy}>
        {prose(step.button)}
      </button>
    </form>
  );
}

function Lesson({
  lesson,
  next,
  isBusy,
}: {
  lesson: LessonProgress;
  next: LessonSummary | undefined;
  isBusy: boolean;
}) {
  const root = useRef<HTMLDivElement>(null);
  // The button of a finished step is gone, so the focus moves on. If both do not fit, the outcome matters more.
  useLayoutEffect(() => {
    scrollTo(0, 0);
    const ask = root.current?.querySelector<HTMLElement>('.ask');
    if (document.activeElement === document.body) ask?.focus({ preventScroll: true });
    ask?.scrollIntoView({ block: 'nearest' });
    root.current?.querySelectorAll('.intro, .outcome')[lesson.current]?.scrollIntoView({ block: 'nearest' });
  }, [lesson.current]);
  return (
    <div class="lesson" ref={root}>
      <p class="intro">{prose(lesson.intro)}</p>
      <ol aria-live="polite">
        {lesson.steps.map((step, index) =>
          index === lesson.current ? (
            <li key={index} aria-current="step">
              <CurrentStep lesson={lesson} step={step} isBusy={isBusy} />
            </li>
          ) : (
            <li key={index} class={step.outcome ? 'step done' : 'step dim'}>
              <i>{step.outcome ? '✓' : index + 1}</i>
              {/* The full text of a later step could give an answer away. */}
              <p>{prose(step.outcome ? step.text : step.button)}</p>
              <Outcome {...step} />
            </li>
          ),
        )}
      </ol>
      {lesson.current === lesson.steps.length && (
        <div class="ask conclusion" tabIndex={-1}>
          <p>{prose(lesson.conclusion)}</p>
          {lesson.notes.map((note, index) => (
            <section key={index}>
              {note.kind !== lesson.notes[index - 1]?.kind && <h2>{text.notes[note.kind]}</h2>}
              <p>{prose(note.text)}</p>
            </section>
          ))}
          <Button class="button primary" isOff={isBusy} onClick={() => (next ? start(next) : leave())}>
            {next ? text.nextLesson : text.freePlay}
          </Button>
        </div>
      )}
    </div>
  );
}

function LessonList({ lessons }: { lessons: readonly LessonSummary[] }) {
  return (
    <div class="lesson-list">
      {lessons.map((lesson, index) => (
        <Button key={lesson.id} class="step" onClick={() => start(lesson)}>
          <i>{index + 1}</i>
          <span>{prose(lesson.title)}</span>
        </Button>
      ))}
    </div>
  );
}

export function LessonPanel({ state, isBusy }: { state: LabState; isBusy: boolean }): VNode {
  const { lesson, lessons } = state;
  const number = lessons.findIndex(({ id }) => id === lesson?.id) + 1;
  return (
    <aside>
      <div class="row">
        <b class="logo grow">kts lab</b>
        <Button class="link dim" onClick={switchLanguage}>
          {common.otherLanguage}
        </Button>
        <Button class="link dim" onClick={switchTheme}>
          {common.theme}
        </Button>
      </div>
      {lesson === null ? (
        <div class="lesson">
          <h1>{text.freePlay}</h1>
          <p>{text.freePlayIntro}</p>
          <LessonList lessons={lessons} />
        </div>
      ) : (
        <>
          {/* The key closes the menu when a lesson starts. */}
          <details key={`${lesson.id} ${lesson.busy}`} onKeyDown={closeOnEscape}>
            <summary class="field">{text.lessonNumber(number, lessons.length)}</summary>
            <div class="card">
              <LessonList lessons={lessons} />
              <div class="row">
                <Button onClick={() => start(lesson)}>{text.restart}</Button>
                <Button onClick={leave}>{text.freePlay}</Button>
              </div>
            </div>
          </details>
          <h1>{prose(lesson.title)}</h1>
          <Lesson key={lesson.id} lesson={lesson} next={lessons[number]} isBusy={isBusy} />
        </>
      )}
      <div role="status">
        {lesson?.notice ? (
          <Note tone="warn">{prose(lesson.notice)}</Note>
        ) : (
          <small class="dim">{prose(text.realCluster(state.bootstrapServers))}</small>
        )}
      </div>
    </aside>
  );
}
