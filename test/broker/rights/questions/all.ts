import { CLUSTER_QUESTIONS } from './cluster.ts';
import { GROUP_QUESTIONS } from './groups.ts';
import { NEW_GROUP_QUESTIONS } from './new-groups.ts';
import type { Question } from './question.ts';
import { RECORD_QUESTIONS } from './records.ts';
import { TOKEN_QUESTIONS } from './tokens.ts';
import { TOPIC_QUESTIONS } from './topics.ts';
import { TRANSACTION_QUESTIONS } from './transactions.ts';

/** Keyed by the file that holds the recorded responses. */
export const QUESTIONS: Readonly<Record<string, readonly Question[]>> = {
  records: RECORD_QUESTIONS,
  topics: TOPIC_QUESTIONS,
  groups: GROUP_QUESTIONS,
  transactions: TRANSACTION_QUESTIONS,
  cluster: CLUSTER_QUESTIONS,
  tokens: TOKEN_QUESTIONS,
  'new-groups': NEW_GROUP_QUESTIONS,
};
