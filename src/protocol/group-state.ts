/** Whether a group in this state may have members. An unknown state counts, so that no active group is changed. */
export function mayHaveMembers({ state }: { readonly state: string }): boolean {
  return state !== 'Empty' && state !== 'Dead';
}

/** Every state of a group with members, in the lower case in which brokers compare the filter of ListGroups. */
export const STATES_WITH_MEMBERS = [
  'preparingrebalance',
  'completingrebalance',
  'assigning',
  'reconciling',
  'stable',
  'notready',
];
