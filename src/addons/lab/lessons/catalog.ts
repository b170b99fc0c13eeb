/** The lessons, in the order of the course. */
import { KEYS } from './course/01-keys.ts';
import { BATCHING } from './course/02-batching.ts';
import { GROUPS } from './course/03-groups.ts';
import { COMMITS } from './course/04-commits.ts';
import { ACKS } from './course/05-acks.ts';
import { ISR } from './course/06-isr.ts';
import { EPOCHS } from './course/07-epochs.ts';
import { IDEMPOTENCE } from './course/08-idempotence.ts';
import { TRANSACTIONS } from './course/09-transactions.ts';
import { SEGMENTS } from './course/10-segments.ts';
import { RETENTION } from './course/11-retention.ts';
import { QUORUM } from './course/12-quorum.ts';
import { SPEED } from './course/13-speed.ts';
import type { Lesson } from './lesson.ts';
import type { LessonSummary } from './lesson-types.ts';

export const LESSONS: readonly Lesson[] = [
  KEYS,
  BATCHING,
  GROUPS,
  COMMITS,
  ACKS,
  ISR,
  EPOCHS,
  IDEMPOTENCE,
  TRANSACTIONS,
  SEGMENTS,
  RETENTION,
  QUORUM,
  SPEED,
];

export const LESSON_SUMMARIES: readonly LessonSummary[] = LESSONS.map(({ id, title }) => ({ id, title }));
