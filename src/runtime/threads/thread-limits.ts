/** Limits on the threads of this process. A node that owns the process lowers them to fit its memory budget. */
export const threadLimits: { writeThreads: number; serviceHeapMb: number } = {
  /** For each disk. Its other groups of threads shrink in proportion. */
  writeThreads: Number.POSITIVE_INFINITY,
  serviceHeapMb: Number.POSITIVE_INFINITY,
};
