/** The state of a node in the quorum: one variant for each role, with the data that only that role has. */

import type { VoteTally } from './election/vote-tally.ts';
import type { ReplicaKey } from './messages.ts';
import type { LeaderState } from './replication/leader-state.ts';

/** The state of a resigned leader's EndQuorumEpoch request to one voter. */
export interface ResignationNotice {
  inFlight: boolean;
  nextMs: number;
}

export type RoleState =
  | { readonly role: 'unattached'; electAtMs: number }
  | { readonly role: 'prospective'; readonly tally: VoteTally; readonly untilMs: number }
  | { readonly role: 'candidate'; readonly tally: VoteTally; untilMs: number; isBackingOff: boolean }
  | { readonly role: 'leader'; readonly leader: LeaderState }
  | { readonly role: 'follower'; fetchUntilMs: number; hasFetched: boolean }
  | {
      readonly role: 'resigned';
      readonly notices: Map<number, ResignationNotice>;
      readonly successors: readonly ReplicaKey[];
      readonly electAtMs: number;
    };
