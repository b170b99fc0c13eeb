/** The clusters and the visitor's permissions, which are loaded before the first page is shown. */
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Output } from './api.ts';

type Session = Output<'/session'>;

export const SessionContext = createContext<Session>({ user: '', isReadOnly: true, clusters: [] });

export function useSession(): Session {
  return useContext(SessionContext);
}
