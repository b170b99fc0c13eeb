/** The worker thread that matches topic names against the regexes of consumer groups. */
import { type Comparison, compareTopics, type Matches } from './topic-patterns.ts';
import { connectToMainThread } from '../../../runtime/messaging-thread.ts';

const reply = connectToMainThread<Comparison, Matches>((comparison) => {
  void compareTopics(comparison).then(reply);
});
