/** A controller that follows a dynamic quorum without a vote. Its log, `kts ready` and the diagnosis describe it alike. */

export interface NonVoter {
  readonly node: number;
  /** The directory id under which the quorum still lists the node as a voter, or null if it does not list the node. */
  readonly oldDirectoryId: string | null;
}

export function nonVoterText({ node, oldDirectoryId }: NonVoter): string {
  const reason = oldDirectoryId === null ? 'it is not among the voters' : 'the quorum knows it by its previous disk';
  return `controller ${node} cannot vote, because ${reason}`;
}

/** Returns the commands that give the controller a vote. */
export function voterCommands({ node, oldDirectoryId }: NonVoter): string[] {
  const remove =
    oldDirectoryId === null ? [] : [`kts metadata-quorum remove-controller -i ${node} -d ${oldDirectoryId}`];
  return [...remove, 'kts metadata-quorum add-controller --command-config server.properties'];
}

export function voterRepairText(nonVoter: NonVoter): string {
  return `on its host, run ${voterCommands(nonVoter).join(', and then ')}`;
}
