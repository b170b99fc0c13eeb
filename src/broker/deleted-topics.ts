/** Reports the topics whose deletion the metadata log proves, so that their stray logs are deleted too. */
import type { MetadataPublisher } from '../metadata/loader.ts';
import type { StrayLogs } from '../storage/directories/stray-logs.ts';

/** Must be added before the log is replayed, because an image does not show the deletions that the broker has missed. */
export function deletedTopicsPublisher(strays: StrayLogs): MetadataPublisher {
  return {
    onMetadataUpdate({ topics, deletedTopics, isInferred }) {
      for (const { id, before } of topics.values()) if (before === null) strays.onTopicRestored(id);
      if (!isInferred) for (const id of deletedTopics.keys()) strays.onTopicDeleted(id);
    },
  };
}
