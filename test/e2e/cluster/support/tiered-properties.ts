/** Broker properties for tiered storage that kts and Apache Kafka both accept. */
import { fetchAivenPlugin } from '../../../../scripts/foreign-programs.ts';

/** Segments are copied and released within a second or two, instead of minutes. */
export const PROMPT_OFFLOADING = {
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '500',
  'remote.log.manager.task.interval.ms': '500',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
};

/** Selects Aiven's plugin with its file backend. `root` must exist. */
export function aivenProperties(root: string): Record<string, string> {
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.path': `${fetchAivenPlugin()}/*`,
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'rsm.config.chunk.size': '4194304',
    'rsm.config.storage.backend.class': 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'rsm.config.storage.root': root,
  };
}
