/** What the sender of a request may do. The cluster's own ACLs apply in addition, because the dashboard is a client. */

export type Action = 'view' | 'read-messages' | 'produce' | 'change' | 'admin';

export interface Access {
  readonly user: string;
  can(action: Action, cluster?: string, topic?: string): boolean;
}

export function isChange(action: Action): boolean {
  return action !== 'view' && action !== 'read-messages';
}

/** Without accounts, everyone who passes the guards has the same permissions. */
export function sharedAccess(isReadOnly: boolean): Access {
  return { user: 'anonymous', can: (action) => !(isReadOnly && isChange(action)) };
}
