/** Kafka's file connectors. */
import type { PluginEntry } from '../../plugin/plugin-entry.ts';

const PACKAGE = 'org.apache.kafka.connect.file';

export const FILE_ENTRIES: readonly PluginEntry[] = [
  {
    className: `${PACKAGE}.FileStreamSourceConnector`,
    type: 'source',
    taskClass: `${PACKAGE}.FileStreamSourceTask`,
    load: async () => (await import('./file-source.ts')).fileSource,
  },
  {
    className: `${PACKAGE}.FileStreamSinkConnector`,
    type: 'sink',
    taskClass: `${PACKAGE}.FileStreamSinkTask`,
    load: async () => (await import('./file-sink.ts')).fileSink,
  },
];
