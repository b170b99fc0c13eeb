/** The worker thread that matches topic names against the regexes of consumer groups. */
import { answerMainThread } from '../../../runtime/threads.ts';
import { type Comparison, compareTopics, type Matches } from './topic-patterns.ts';

const reply = answerMainThread<Comparison, Matches>((comparison) => {
  void compareTopics(comparison).then(reply);
});
