/** Compares this process's memory with its budget. */
import { chargedSocketBytes } from './socket-budget.ts';

/** Null unless the process is a node whose budget is enforced. */
export const processLimit: { bytes: number | null } = { bytes: null };

export function processMemory(): { usedBytes: number; limitBytes: number } | null {
  if (processLimit.bytes === null) return null;
  return { usedBytes: process.memoryUsage.rss() + chargedSocketBytes(), limitBytes: processLimit.bytes };
}
