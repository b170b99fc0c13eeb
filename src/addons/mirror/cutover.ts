/** Asks the running mirror to finish, and waits until it has. The mirror itself decides when everything has arrived. */

import { EXIT, KtsError } from '../../base/kts-error.ts';
import { randomUuid } from '../../base/uuid.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Deadline, pause } from '../../runtime/scheduling/deadline.ts';
import { excludedKinds, type InventoryRow, isNeeded } from '../inventory/rows.ts';
import type { CutoverEntry, StatusEntry } from './state/state.ts';
import { StateReader, writeControl } from './state/state-topic.ts';

const POLL_MS = 100;
/** How long a mirror may take to finish a cutover that it had decided on before the request was withdrawn. */
const WITHDRAWAL_MS = 5_000;

export interface CutoverOptions {
  readonly name: string;
  readonly quietMs: number;
  readonly timeoutMs: number;
  readonly without?: readonly string[] | undefined;
  /** Receives the reason for the wait whenever it changes. */
  readonly onWaiting: (reason: string) => void;
  readonly isCancelled?: () => boolean;
}

interface Cutover extends StatusEntry {
  readonly inventory: readonly InventoryRow[];
  readonly wasFinished: boolean;
  /** No record was lost, and no kind of state is missing. */
  readonly isComplete: boolean;
}

function resultOf(status: StatusEntry, wasFinished: boolean, without: readonly string[]): Cutover {
  // An earlier cutover did not know these exclusions.
  const inventory = (status.inventory ?? []).map(
    ({ reason, option, ...row }): InventoryRow =>
      row.state === 'missing' && without.includes(row.kind)
        ? { ...row, state: 'excluded' }
        : { ...row, reason, option },
  );
  const isComplete = status.problems.every(({ kind }) => kind === 'note') && !inventory.some(isNeeded);
  return { ...status, inventory, wasFinished, isComplete };
}

function rejectMissing(name: string, reasons: readonly string[]): void {
  if (reasons.length === 0) return;
  throw new KtsError(`the mirror '${name}' was not cut over, and keeps running: ${reasons.join('. Also, ')}`, {
    hint: 'your applications can keep using the source until you cut over again',
    exitCode: EXIT.partial,
  });
}

/** Returns the mirror's last status, which may be that of an earlier cutover. If a kind of state is missing, and after a timeout or a cancellation, it throws, and the mirror keeps running. */
export async function cutOver(target: ClusterClient, options: CutoverOptions): Promise<Cutover> {
  const { name, quietMs, timeoutMs, onWaiting, isCancelled } = options;
  const without = excludedKinds(options.without);
  const { runtime } = target;
  const reader = await StateReader.open(target, name);
  const readStatus = async () => (await reader.read('control')).get('status');
  const deadline = new Deadline(runtime, timeoutMs);
  let request: CutoverEntry | undefined;
  let reason = '';
  const withdraw = async (): Promise<void> => {
    if (request !== undefined) await writeControl(target, name, (state) => state.set('cutover', [], undefined));
  };
  try {
    do {
      const status = await readStatus();
      if (status?.phase === 'cut-over') return resultOf(status, reason === '', without);
      if (status?.phase === 'running' && status.instance !== request?.instance) {
        const id = randomUuid((size) => runtime.random.bytes(size));
        request = { id, quietMs, without, timeoutMs: deadline.leftMs, instance: status.instance };
        await writeControl(target, name, (state) => state.set('cutover', [], request));
      }
      const isSeen = status?.phase === 'running' && status.cutover?.id === request?.id;
      if (isSeen) rejectMissing(name, status.cutover?.missing ?? []);
      const current = (isSeen && status.cutover?.waitingFor) || 'a response from the mirror';
      if (current !== reason) onWaiting(current);
      reason = current;
      await pause(runtime, POLL_MS);
    } while (!deadline.passed && !isCancelled?.());
  } catch (error) {
    // A caller that sees a failure expects the mirror to keep running.
    await Promise.allSettled([withdraw()]);
    throw error;
  }
  await withdraw();
  for (const grace = new Deadline(runtime, WITHDRAWAL_MS); ; await pause(runtime, POLL_MS)) {
    const status = await readStatus();
    if (status?.phase === 'cut-over') return resultOf(status, false, without);
    if (status?.phase !== 'running' || status.cutover === undefined || grace.passed) break;
  }
  throw new KtsError(`the mirror '${name}' was not cut over, because it was still waiting for ${reason}`, {
    hint: 'keep the applications away from the target, and run the cutover again; if the source is lost, stop the mirror and fail over instead',
    exitCode: EXIT.failed,
  });
}
