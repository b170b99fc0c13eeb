/** What a diagnosis knows about the state topic of a mirror, whose format belongs to `addons/mirror/state`. */

export const MIRROR_TOPIC_PREFIX: string = '_kts-mirror.';

/** A running mirror writes its status every few seconds. */
export const MIRROR_SILENT_MS: number = 30_000;
