import { CLUSTER_CASES } from './cluster.ts';
import { GROUP_CASES } from './groups.ts';
import { NEW_GROUP_CASES } from './new-groups.ts';
import { RECORD_CASES } from './records.ts';
import type { RequestCase } from './request-case.ts';
import { TOKEN_CASES } from './tokens.ts';
import { TOPIC_CASES } from './topics.ts';
import { TRANSACTION_CASES } from './transactions.ts';

/** Keyed by the file that holds the recorded responses. */
export const CASES: Readonly<Record<string, readonly RequestCase[]>> = {
  records: RECORD_CASES,
  topics: TOPIC_CASES,
  groups: GROUP_CASES,
  transactions: TRANSACTION_CASES,
  cluster: CLUSTER_CASES,
  tokens: TOKEN_CASES,
  'new-groups': NEW_GROUP_CASES,
};
