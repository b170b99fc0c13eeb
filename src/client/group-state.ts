/** Whether a group in this state may have members. An unknown state counts, so that no active group is changed. */
export function mayHaveMembers({ state }: { readonly state: string }): boolean {
  return state !== 'Empty' && state !== 'Dead';
}
