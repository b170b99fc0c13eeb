/** The clusters and the visitor's permissions, which are loaded before the first page is shown. */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { isChange, type Permission, permits, type Resource, WHOLE_CLUSTER } from '../server/permissions.ts';
import type { Output } from './api.ts';
import { currentCluster } from './router.ts';

export type Session = Output<'/session'>;

export const SessionContext = createContext<Session>({
  user: '',
  method: 'none',
  roles: [],
  isReadOnly: true,
  clusters: [],
});

export function useSession(): Session {
  return useContext(SessionContext);
}

/** Reports whether the server would allow it in the current cluster. The resource `{}` means any topic or group. */
export function isAllowed({ roles, isReadOnly }: Session, permission: Permission, resource = WHOLE_CLUSTER): boolean {
  return (
    !(isReadOnly && isChange(permission)) && permits(roles, permission, { cluster: currentCluster(), ...resource })
  );
}

export function useAllowed(permission: Permission, resource?: Resource): boolean {
  return isAllowed(useSession(), permission, resource);
}
