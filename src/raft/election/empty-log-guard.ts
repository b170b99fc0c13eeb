/**
 * Restricts the votes of a voter whose log is empty. Its disk may have been replaced, so it cannot know which records it
 * has helped to commit, and could elect an outdated voter that would erase them. It therefore waits for a vote request
 * from every other voter, which each sends while there is no leader, and then supports only the best log.
 *
 * A new quorum does not wait, because its candidates are empty too. Nor does a majority of intact voters need this vote.
 */
import type { VoteRequest } from '../messages.ts';
import { isUpToDate, type LogEnd } from './vote-grant.ts';

export class EmptyLogGuard {
  readonly #onWait: (awaited: readonly number[]) => void;
  readonly #logs = new Map<number, LogEnd>();
  #reported = '';
  #isNewQuorum = false;

  /** `onWait` is called whenever the awaited voters change. */
  constructor(onWait: (awaited: readonly number[]) => void) {
    this.#onWait = onWait;
  }

  allows(request: VoteRequest, otherVoters: readonly number[]): boolean {
    if (this.#isNewQuorum) return true;
    this.#logs.set(request.candidate.id, request);
    const isEmpty = request.endOffset === 0;
    const awaited = otherVoters.filter((id) => {
      const log = this.#logs.get(id);
      return log === undefined ? !isEmpty : !isUpToDate(request, log);
    });
    // An empty candidate gets past its pre-vote only if a majority is empty.
    this.#isNewQuorum = awaited.length === 0 && isEmpty && !request.preVote;
    if (awaited.length === 0) return true;
    if (this.#reported !== awaited.join()) this.#onWait(awaited);
    this.#reported = awaited.join();
    return false;
  }
}
