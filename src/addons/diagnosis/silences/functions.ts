/** The library's functions for silences. Their code is loaded on first use. */
import type { AdminClient } from '../../../admin/admin-client.ts';
import type { Silence } from './silence.ts';
import type { SilenceOptions } from './store.ts';

/** Silences findings for a period, for everyone who diagnoses this cluster. A diagnosis lists them in `silenced`. */
export async function addSilence({ cluster }: AdminClient, options: SilenceOptions): Promise<Silence> {
  return (await import('./store.ts')).saveSilence(cluster, options);
}

/** Returns the active and planned silences. */
export async function listSilences({ cluster }: AdminClient): Promise<Silence[]> {
  return (await import('./store.ts')).readSilences(cluster);
}

/** Ends a silence before it expires, and returns it. */
export async function endSilence({ cluster }: AdminClient, id: string): Promise<Silence> {
  return (await import('./store.ts')).deleteSilence(cluster, id);
}
