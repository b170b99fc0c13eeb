/** Ends transactions as their timeout would. */
import { listTransactions } from '../../../client/admin/transactions.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import { listText, stateError } from '../errors.ts';
import { NotYet, type TestNodes } from '../nodes/test-nodes.ts';
import { coordinatorPartition, runningLeader } from './leaders.ts';

export function openTransactions(nodes: TestNodes): Promise<string[]> {
  return nodes.untilClient('the list of transactions', async (client) =>
    (await listTransactions(client)).flatMap(({ transactionalId, state }) =>
      state === 'Ongoing' ? [transactionalId] : [],
    ),
  );
}

/** Returns false if the producer has no open transaction. Otherwise resolves when the abort markers are written. */
export async function abortAsTimedOut(nodes: TestNodes, transactionalId: string): Promise<boolean> {
  const partition = await coordinatorPartition(nodes, { transactionalId });
  let isAborted = false;
  return nodes.until(`the transaction of '${transactionalId}' to be aborted`, async () => {
    const node = runningLeader(nodes, partition);
    if (node instanceof NotYet) return node;
    const { transactions } = node.broker;
    const { errorCode, state } = transactions.describe(transactionalId);
    if (errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return false;
    if (errorCode !== ErrorCode.NONE) return new NotYet(`its coordinator reports ${errorName(errorCode)}`);
    if (isAborted) return !state.startsWith('Prepare') || new NotYet('the abort markers are not written yet');
    if (state !== 'Ongoing') return false;
    const code = await node.unlessKilled(transactions.abortIfTimedOut(transactionalId, Number.POSITIVE_INFINITY));
    isAborted = code === ErrorCode.NONE;
    return new NotYet(`the coordinator responded with ${errorName(code)}; a two-phase transaction never times out`);
  });
}

export async function timeOutTransaction(nodes: TestNodes, transactionalId: string): Promise<void> {
  if (await abortAsTimedOut(nodes, transactionalId)) return;
  const open = listText(await openTransactions(nodes));
  throw stateError(
    `'${transactionalId}' has no open transaction, which begins with its first record; open transactions: ${open}`,
  );
}
