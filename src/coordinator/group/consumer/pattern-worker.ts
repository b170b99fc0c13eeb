/** The worker thread that matches topic names against the regexes of consumer groups. */

import { connectToMainThread } from '../../../runtime/threads/messaging-thread.ts';
import { type Comparison, compareTopics, type Matches } from './topic-patterns.ts';

const reply = connectToMainThread<Comparison, Matches>((comparison) => {
  void compareTopics(comparison).then(reply);
});
