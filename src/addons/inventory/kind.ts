/** What each kind of state implements, and what it is given. */
import type { Acl } from '../../client/admin/acls.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { RegistryClient } from '../../schemas/registry-client.ts';
import type { ConnectTopic } from './connect-topics.ts';
import type { Missing, OptionalKind } from './rows.ts';

/** The user's selection, as it applies to one of the clusters. */
interface Side {
  readonly cluster: ClusterClient;
  readonly registry?: RegistryClient | undefined;
  readonly without: readonly OptionalKind[];
  readonly isGroupSelected: (id: string) => boolean;
  readonly isAclSelected: (acl: Acl) => boolean;
}

export interface Source extends Side {
  readonly connectTopics: readonly ConnectTopic[];
  /** The selected groups, for a broker that cannot list the groups that have configs. */
  readonly groups: readonly string[];
  /** Managed services deny most requests for settings, so such a failure does not make a kind missing. */
  readonly onUnreadSettings: (kind: string, label: string, reason: string) => void;
}

export interface Target extends Side {
  /** The copied topics. `source` is the original name. */
  readonly topics: readonly { readonly name: string; readonly source: string; readonly replicationFactor: number }[];
  /** Whether the user has selected all topics, rather than some by name. */
  readonly isWhole: boolean;
  /** The kinds that the user's options ask for. `schemas` means that they arrive without `registry`. */
  readonly requested: Partial<Readonly<Record<OptionalKind, boolean | undefined>>>;
  /** Whether the offsets of a source connector replace those that the target has. */
  readonly overwritesOffsets: boolean;
  /** The command's options that name the registries. */
  readonly registryOption: string;
  /** Words the advice to use an option. */
  readonly advise: (option: string) => string;
  /** The advice to run the command again with the same options. */
  readonly repeat: string;
  readonly warn: (line: string) => void;
}

export interface Plan {
  /** The items that the target has once the plan is applied. */
  readonly copied: readonly string[];
  readonly missing: readonly Missing[];
  /** The items that the selection of topics leaves out. */
  readonly excluded?: readonly string[];
  /** The items among `copied` that `apply` writes. */
  readonly changes: readonly string[];
  /** The items among `copied` that the target had before. By default, those that are not among `changes`. */
  readonly present?: readonly string[];
  /** Can be repeated. Returns the changes that the target has rejected. */
  readonly apply?: (isDryRun: boolean) => Promise<Missing[]>;
}

/** `State` is what a backup saves. */
export interface Kind<State> {
  /** Names the kind in a sentence. */
  readonly label: string;
  /** Returns undefined if the cluster has nothing of this kind. */
  find(source: Source): Promise<State | undefined>;
  itemsOf(state: State): string[];
  /** Compares the state with the target, and writes nothing. */
  plan(state: State, target: Target): Promise<Plan>;
}

export const reasonOf = ({ message }: Error): string => message.replace(/\.$/, '');

/** Describes items that `option` would copy. */
export function unrequested(
  target: Target,
  kind: OptionalKind,
  items: readonly string[],
  what: string,
  option: string,
): Missing {
  return { items, option, reason: `the target lacks ${what}; ${target.advise(option)}, or pass --without ${kind}` };
}
