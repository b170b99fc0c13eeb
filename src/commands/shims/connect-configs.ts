/** The sample files for Kafka Connect. Their names, keys and values are those that Kafka's quickstart relies on. */
import type { ShimFile } from '../../cli/shim-files.ts';

const WORKER = `# Some brokers of the cluster, as HOST:PORT,HOST:PORT.
bootstrap.servers=localhost:9092

# The format of keys and values in Kafka, unless a connector names its own converters.
key.converter=org.apache.kafka.connect.json.JsonConverter
value.converter=org.apache.kafka.connect.json.JsonConverter
key.converter.schemas.enable=true
value.converter.schemas.enable=true

# How often offsets are committed.
offset.flush.interval.ms=10000

# Directories with TypeScript plugins, separated by commas. The file connectors are built in, and jars are ignored.
#plugin.path=
`;

const STANDALONE = `# A single Kafka Connect worker that runs the connectors named on its command line:
#   bin/connect-standalone.sh config/connect-standalone.properties config/connect-file-source.properties config/connect-file-sink.properties

${WORKER}
# The file for the offsets of source connectors. Many systems empty /tmp, so choose another place for real data.
offset.storage.file.filename=/tmp/connect.offsets
`;

const DISTRIBUTED = `# A Kafka Connect worker whose connectors are created through its REST API:
#   bin/connect-distributed.sh config/connect-distributed.properties

${WORKER}
# Workers with the same group id and topics share their connectors.
group.id=connect-cluster

# The internal topics. With three or more brokers, use a replication factor of 3.
config.storage.topic=connect-configs
config.storage.replication.factor=1
offset.storage.topic=connect-offsets
offset.storage.replication.factor=1
status.storage.topic=connect-status
status.storage.replication.factor=1

# Where the REST API listens. The default is loopback, because its users can read files and reach databases.
#listeners=HTTP://localhost:8083
`;

const FILE_SOURCE = `# Sends each line of a file to a topic. A relative path starts at the worker's working directory.
name=local-file-source
connector.class=FileStreamSource
tasks.max=1
file=test.txt
topic=connect-test
`;

const FILE_SINK = `# Appends each value of a topic to a file. A relative path starts at the worker's working directory.
name=local-file-sink
connector.class=FileStreamSink
tasks.max=1
file=test.sink.txt
topics=connect-test
`;

const CONSOLE_SINK = `# Prints each value of a topic on the worker's standard output.
name=local-console-sink
connector.class=FileStreamSink
tasks.max=1
topics=connect-test
`;

export const CONNECT_CONFIGS: readonly ShimFile[] = [
  { name: 'config/connect-console-sink.properties', text: CONSOLE_SINK },
  { name: 'config/connect-distributed.properties', text: DISTRIBUTED },
  { name: 'config/connect-file-sink.properties', text: FILE_SINK },
  { name: 'config/connect-file-source.properties', text: FILE_SOURCE },
  { name: 'config/connect-standalone.properties', text: STANDALONE },
];
