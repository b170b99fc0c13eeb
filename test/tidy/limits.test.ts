/** docs/reference/limits.md is generated from the constants that enforce the limits. Run with `-u` to regenerate it. */

import { expect, it } from 'vitest';
import { MAX_EXEC_LINE_BYTES } from '../../src/addons/collector/flume/sources/exec.ts';
import {
  MAX_NETWORK_LINE_LENGTH,
  MAX_REQUEST_EVENTS,
  MAX_SOURCE_CONNECTIONS,
  MAX_SOURCE_PENDING_BYTES,
  MAX_SOURCE_REQUEST_BYTES,
} from '../../src/addons/collector/flume/sources/network.ts';
import { PARTIAL_LINE_TIMEOUT_MS } from '../../src/addons/collector/tail/container-lines.ts';
import { MAX_JOINED_BYTES } from '../../src/addons/collector/tail/container-reader.ts';
import { MAX_OPEN_FILES } from '../../src/addons/collector/tail/open-files.ts';
import { MAX_BODY_BYTES as CONNECT_MAX_BODY_BYTES } from '../../src/addons/connect/rest/request.ts';
import { MAX_HEAP_MB as CONNECT_MAX_HEAP_MB } from '../../src/addons/connect/worker/connect-thread.ts';
import { MAX_NAME_LENGTH as MAX_CONNECTOR_NAME_LENGTH } from '../../src/addons/connect/worker/connector-request.ts';
import { STORE_TIMEOUT_MS as CONNECT_STORE_TIMEOUT_MS } from '../../src/addons/connect/worker/state/state-log.ts';
import { MAX_ACCOUNTS, MAX_ROLES } from '../../src/addons/dashboard/server/access/accounts.ts';
import { MAX_CHANGE_BYTES, MAX_RECORDED_BYTES } from '../../src/addons/dashboard/server/access/audit-history.ts';
import { MAX_AUDIT_ENTRIES, MAX_AUDIT_TEXT_LENGTH } from '../../src/addons/dashboard/server/access/audit-log.ts';
import { SIGN_IN_LIMITS } from '../../src/addons/dashboard/server/access/authenticator.ts';
import { MAX_API_TOKENS, MAX_SESSIONS_PER_USER } from '../../src/addons/dashboard/server/access/credentials.ts';
import { MAX_PASSWORD_LENGTH, MAX_WAITING_HASHES } from '../../src/addons/dashboard/server/access/passwords.ts';
import { TIMEOUT_MS as CHANNEL_TIMEOUT_MS } from '../../src/addons/dashboard/server/alerts/channels.ts';
import { MAX_UNDELIVERED } from '../../src/addons/dashboard/server/alerts/delivery-store.ts';
import { MAX_ALERTS_PER_RULE, MAX_EVENTS } from '../../src/addons/dashboard/server/alerts/monitor.ts';
import { MAX_LIST_BYTES } from '../../src/addons/dashboard/server/alerts/notification.ts';
import { MAX_QUEUED } from '../../src/addons/dashboard/server/alerts/outbox.ts';
import { MAX_ROWS as MAX_ALERT_ROWS } from '../../src/addons/dashboard/server/alerts/store.ts';
import { MAX_REPLAY_SELECTION } from '../../src/addons/dashboard/server/changes/limits.ts';
import { MAX_HEAP_MB } from '../../src/addons/dashboard/server/dashboard-thread.ts';
import { MAX_BODY_BYTES, MAX_SIGN_IN_BYTES } from '../../src/addons/dashboard/server/handle-route.ts';
import { MAX_REGEX_TIME_MS } from '../../src/addons/dashboard/server/messages/bounded-filter.ts';
import {
  MAX_KEPT_REPLAYS,
  MAX_RUNNING_REPLAYS,
  STOP_WAIT_MS as REPLAY_STOP_WAIT_MS,
} from '../../src/addons/dashboard/server/messages/replay-jobs.ts';
import {
  MAX_SAMPLED_PARTITIONS,
  SAMPLED_OFFSETS_PER_PARTITION,
} from '../../src/addons/dashboard/server/messages/schemas-in-use.ts';
import { MAX_PAGE_SIZE } from '../../src/addons/dashboard/server/paging.ts';
import { REPLAY_PREVIEW_MS } from '../../src/addons/dashboard/server/routes/replays.ts';
import {
  MAX_BYTES as MAX_HISTORY_BYTES,
  MAX_RATE_SERIES,
  MAX_SERIES_PER_KIND,
} from '../../src/addons/dashboard/server/stored-history.ts';
import { MAX_FINDINGS } from '../../src/addons/diagnosis/diagnoser.ts';
import { MAX_HELD_BACK_GROUPS } from '../../src/addons/diagnosis/examination.ts';
import { HISTORY_RECORDS } from '../../src/addons/diagnosis/groups/history.ts';
import { MAX_SUSPECTS } from '../../src/addons/diagnosis/lookups.ts';
import { MAX_FETCHES } from '../../src/addons/diagnosis/record-lookups.ts';
import { MAX_STATUS_RECORDS } from '../../src/addons/diagnosis/services/lookups.ts';
import { MAX_SILENCE_DAYS, MAX_SILENCES } from '../../src/addons/diagnosis/silences/store.ts';
import { MAX_MATCH_MS } from '../../src/addons/mirror/inspect/status.ts';
import { MAX_SEARCHED_OFFSETS } from '../../src/addons/mirror/mirror-maker/inherited-offsets.ts';
import { MAX_CLUSTERS } from '../../src/addons/mirror/mirror-maker/plan.ts';
import { MAX_STATUS_PROBLEMS } from '../../src/addons/mirror/run/session.ts';
import { MAX_BODY_BYTES as REGISTRY_MAX_BODY_BYTES } from '../../src/addons/registry/http/http-request.ts';
import { MAX_SUBJECT_LENGTH } from '../../src/addons/registry/http/request.ts';
import { MAX_LISTED_BYTES, MAX_LISTED_SCHEMAS } from '../../src/addons/registry/http/routes.ts';
import { MAX_CONNECTIONS as REGISTRY_MAX_CONNECTIONS } from '../../src/addons/registry/registry.ts';
import { MAX_HEAP_MB as REGISTRY_MAX_HEAP_MB } from '../../src/addons/registry/registry-thread.ts';
import { WRITE_TIMEOUT_MS as REGISTRY_WRITE_TIMEOUT_MS } from '../../src/addons/registry/store/schema-log.ts';
import { MAX_WORK_MS } from '../../src/addons/registry/work-limit.ts';
import * as sql from '../../src/addons/sql/query.ts';
import { MAX_COLUMN_VISITS } from '../../src/addons/sql/result-columns.ts';
import { MAX_SQL_LENGTH, MAX_TOPICS as MAX_SQL_TOPICS } from '../../src/addons/sql/statement.ts';
import { MAX_BROKERS, MAX_CHAOS_RATE } from '../../src/addons/testing/api/input-schemas.ts';
import { MAX_CONTROL_BODY_BYTES } from '../../src/addons/testing/control/server.ts';
import { MAX_LOG_ENTRIES } from '../../src/addons/testing/requests/request-log.ts';
import * as clusterFile from '../../src/admin/apply/yaml-events.ts';
import * as yamlTree from '../../src/admin/apply/yaml-tree.ts';
import { MAX_PLACES } from '../../src/admin/completeness/gap-summary.ts';
import { ELECTION_MS, FAILOVER_MS } from '../../src/admin/completeness/offset-lookup.ts';
import { MAX_GUNZIPPED_BYTES } from '../../src/admin/records/chosen-decoder.ts';
import { MAX_ORIGINAL_TOPICS } from '../../src/admin/records/copy/replay-preview.ts';
import { MAX_IMPORT_LINE_BYTES } from '../../src/admin/records/export-format.ts';
import { MAX_DEPTH as MAX_FILTER_DEPTH, MAX_FILTER_LENGTH } from '../../src/admin/records/filter/parse.ts';
import { MAX_ROW_LENGTH } from '../../src/admin/records/import/csv-rows.ts';
import { MAX_REPORTED_LINES } from '../../src/admin/records/import/importer.ts';
import { MAX_PACED_BYTES, MAX_PACED_RECORDS } from '../../src/admin/records/import/pacing.ts';
import { MAX_IMPORT_DEPTH } from '../../src/admin/records/import/record-lines.ts';
import { MAX_HELD_BYTES as NEWEST_RECORDS_MAX_HELD_BYTES } from '../../src/admin/records/newest-records.ts';
import { MAX_FAILED_SCHEMA_REQUESTS, MAX_SERVER_ERRORS } from '../../src/admin/records/schema-decoder.ts';
import { MAX_KEYS as MAX_LATEST_KEYS } from '../../src/admin/records/stored-selection.ts';
import { LARGEST as FRAME_POOL_BYTES } from '../../src/base/frame-pool.ts';
import { MAX_OPENED_PER_TURN } from '../../src/broker/partition/deferred-partitions.ts';
import {
  MAX_HELD_BYTES as CLIENT_METRICS_MANAGER_MAX_HELD_BYTES,
  MAX_INSTANCES,
} from '../../src/broker/telemetry/client-metrics-manager.ts';
import { MAX_JSON_DEPTH } from '../../src/cli/files/json-scanner.ts';
import { MAX_CONFIG_KEYS, MAX_PROPERTIES_BYTES } from '../../src/cli/files/properties-file.ts';
import { MAX_TEXT_FILE_BYTES } from '../../src/cli/files/text-file.ts';
import { MAX_SHELL_LINE_BYTES } from '../../src/cli/input-lines.ts';
import { MAX_PRETTY_DEPTH, MAX_PRETTY_LENGTH } from '../../src/cli/records/pretty-json.ts';
import { DEFAULT_PRODUCER_SETTINGS } from '../../src/client/producer/settings.ts';
import { MAX_ABORTED_BYTES } from '../../src/client/record-times.ts';
import { MAX_OVERLAP } from '../../src/client/state/options.ts';
import { DEFAULT_WORKER_SETTINGS } from '../../src/client/worker/settings.ts';
import { LINE_SLACK_BYTES } from '../../src/commands/console-producer/feed.ts';
import { MAX_CORRECTED_BYTES } from '../../src/commands/dead-letters/corrections.ts';
import { MAX_FILE_SERIES } from '../../src/commands/tail-source/metrics.ts';
import { BROKER_KEYS } from '../../src/config/keys/broker-keys.ts';
import { KTS_BROKER_KEYS, SET_ASIDE_BYTES, STALL_TIMEOUT } from '../../src/config/keys/kts-keys.ts';
import { MAX_RECORDS_PER_USER_OPERATION } from '../../src/controller/operation.ts';
import { TIME_LIMIT_MS as TOPIC_PATTERNS_TIME_LIMIT_MS } from '../../src/coordinator/group/consumer/topic-patterns.ts';
import {
  MAX_BYTES as TOPOLOGY_DESCRIPTIONS_MAX_BYTES,
  MAX_HELD_BYTES as TOPOLOGY_DESCRIPTIONS_MAX_HELD_BYTES,
} from '../../src/coordinator/group/streams/topology-descriptions.ts';
import { MAX_WRONG_PASSWORDS } from '../../src/http/basic-login.ts';
import { MAX_CONNECTIONS } from '../../src/http/metrics-server.ts';
import { MAX_WAITING as CONNECTION_RATES_MAX_WAITING } from '../../src/network/quotas/connection-rates.ts';
import { MAX_EXTRA_CONNECTIONS } from '../../src/network/server/connection-budget.ts';
import { MAX_WAITING as CONNECTION_LIMITS_MAX_WAITING } from '../../src/network/server/connection-limits.ts';
import {
  MAX_WAITING as HANDSHAKES_MAX_WAITING,
  TIME_LIMIT_MS as HANDSHAKES_TIME_LIMIT_MS,
  MAX_IN_PROGRESS,
} from '../../src/network/server/handshakes.ts';
import { TIME_LIMIT_MS as SASL_LOGIN_TIME_LIMIT_MS } from '../../src/network/server/sasl-login.ts';
import { MAX_WAITING_BYTES, MAX_WAITING_REQUESTS } from '../../src/network/server/server-connection.ts';
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '../../src/protocol/batch/record.ts';
import { MAX_ELEMENTS, MAX_STRING_BYTES } from '../../src/protocol/compiler/reader.ts';
import { MAX_DECOMPRESSED_BYTES } from '../../src/protocol/otlp/reader.ts';
import { MAX_TOPIC_NAME_LENGTH } from '../../src/protocol/topic-name.ts';
import { MAX_EXPANDED_LENGTH } from '../../src/runtime/linear-regex.ts';
import { MAX_BYTES as HTTP_CLIENT_MAX_BYTES, MAX_REDIRECTS } from '../../src/runtime/net/http-client.ts';
import { MIN_READ_AHEAD_BYTES } from '../../src/runtime/node/network-threads/messages.ts';
import { MAX_READ_AHEAD_BYTES, THREAD_ALLOWANCE_BYTES } from '../../src/runtime/node/network-threads/served-socket.ts';
import * as schemaLimits from '../../src/schemas/limits.ts';
import { MAX_PROTO_NESTING } from '../../src/schemas/protobuf/syntax.ts';
import { MAX_RESPONSE_BYTES as REGISTRY_MAX_RESPONSE_BYTES } from '../../src/schemas/registry-client.ts';
import { MAX_DECIMAL_DIGITS } from '../../src/schemas/scalars.ts';
import { MAX_CACHED_SCHEMA_BYTES } from '../../src/schemas/schema-cache.ts';
import { MAX_CHANGED_LINES } from '../../src/schemas/schema-diff.ts';
import { MAX_ITERATIONS as SCRAM_MAX_ITERATIONS } from '../../src/security/sasl/scram.ts';
import { MAX_DEPTH } from '../../src/security/tls/der.ts';
import { MAX_ITERATIONS as PASSWORD_ENCRYPTION_MAX_ITERATIONS } from '../../src/security/tls/password-encryption.ts';
import { MAX_SERIES } from '../../src/server/metrics/client-series.ts';
import { MAX_WAITING_PREFETCHES } from '../../src/storage/directories/cold-reads.ts';
import { MAX_POOL_SIZE } from '../../src/storage/file-pool.ts';
import { BACKLOG_BYTES } from '../../src/storage/log/threaded-writer.ts';
import { TAIL_BYTES } from '../../src/storage/producers/producer-history.ts';
import { MAX_TAIL_SEGMENTS } from '../../src/storage/remote/remote-producers.ts';

const count = (value: number) => value.toLocaleString('en-US');
const seconds = (ms: number) => `${count(ms / 1000)} s`;

/** Uses the largest unit in which the size is a whole number. */
function size(bytes: number): string {
  const power = [3, 2, 1].find((exponent) => bytes % 1024 ** exponent === 0) ?? 0;
  return `${count(bytes / 1024 ** power)} ${['bytes', 'KiB', 'MiB', 'GiB'][power]}`;
}

function brokerDefault(name: string): number {
  const key = BROKER_KEYS.get(name) ?? KTS_BROKER_KEYS.get(name);
  if (key === undefined) throw new TypeError(`unknown broker config '${name}'`);
  return Number(key.default);
}

const PAGE = `# Limits

kts limits the size, nesting and rate of its input, so that a bad file or client gets a clear error instead of exhausting
memory. If a limit names a config key or an option, you can change it, and the table shows its default. The other limits are
fixed.

This page is generated from the constants in \`src\` by \`npx vitest run test/tidy/limits.test.ts -u\`.

## Command input

| Limit | Value | When it is exceeded |
|---|---|---|
| Line read by \`import\` | ${size(MAX_IMPORT_LINE_BYTES)} | The line is reported by number and skipped. In Base64, the limit is enough for a record of almost 96 MiB. |
| CSV row read by \`import\` | ${size(MAX_ROW_LENGTH)} | No row of the file is stored. |
| Input of \`import --pace\` | ${count(MAX_PACED_RECORDS)} records and ${size(MAX_PACED_BYTES)} | The command exits with code 2, and sends nothing of that input. |
| Key, value or header after the \`gzip\` decoder | ${size(MAX_GUNZIPPED_BYTES)} | The bytes are read as stored, and the record is counted as not decoded. |
| Nesting of a line read by \`import\` | ${count(MAX_IMPORT_DEPTH)} levels | The line is reported by number and skipped. |
| Invalid lines that \`import\` reports individually | ${count(MAX_REPORTED_LINES)} | Further invalid lines are only counted. The same limit applies to rejected records. |
| Record sent by \`console-producer\` (\`max.request.size\`) | ${size(DEFAULT_PRODUCER_SETTINGS.maxRequestBytes)} | The record is counted as not delivered, and the following lines are sent. |
| Bytes of a line that \`console-producer\` buffers beyond \`max.request.size\` | ${size(LINE_SLACK_BYTES)} | The rest of the line is discarded while it is read. |
| Line piped to \`metadata-shell\` or \`zk-cli\` | ${size(MAX_SHELL_LINE_BYTES)} | The command exits with an error. |
| JSON plan or offsets file | ${size(MAX_TEXT_FILE_BYTES)} | The command exits with code 2. |
| Nesting of a JSON plan | ${count(MAX_JSON_DEPTH)} levels | The command exits with code 2 and names the line and column. |
| Properties file | ${size(MAX_PROPERTIES_BYTES)} | The command exits with code 2. |
| Keys in the properties file of a client, a worker, a registry or MirrorMaker | ${count(MAX_CONFIG_KEYS)} | The command exits with code 2. |
| Cluster file of \`apply\` | ${size(clusterFile.MAX_FILE_BYTES)} | The command exits with code 2. |
| Cluster file with its aliases expanded | ${size(yamlTree.MAX_EXPANDED_LENGTH)} | The command exits with code 2 and names the line. |
| List items and keys of a cluster file | ${count(clusterFile.MAX_INDICATORS)} | The command exits with code 2. Commas, colons and brackets in comments and strings count too. |
| List items and keys of a cluster file with its aliases expanded | ${count(yamlTree.MAX_EXPANDED_ITEMS)} | The command exits with code 2 and names the line. |
| Nesting of a cluster file | ${count(clusterFile.MAX_NESTING)} levels | The command exits with code 2 and names the line. |
| JSON that is coloured and indented | ${size(MAX_PRETTY_LENGTH)} | The value is printed as plain text. |
| Nesting of JSON that is indented | ${count(MAX_PRETTY_DEPTH)} levels | The value is printed as plain text. |
| Keys of \`--latest-per-key\` | ${count(MAX_LATEST_KEYS)} | The command exits with code 4. |
| Values that \`dead-letters --through\` corrects at once | ${size(MAX_CORRECTED_BYTES)} | The command exits with code 2, and sends nothing. |
| Filter of \`--where\` | ${count(MAX_FILTER_LENGTH)} characters, ${count(MAX_FILTER_DEPTH)} levels of nesting | The command exits with code 2. |
| SQL statement | ${count(MAX_SQL_LENGTH)} characters, ${count(MAX_SQL_TOPICS)} topics | The command exits with code 2. |
| Columns of a SQL statement (a column counts again for each use, and for each part of a union) | ${count(MAX_COLUMN_VISITS)} | The query runs, but [columns of the same name can lose their comparison rules](../guides/records/queries.md#the-rest-of-sql). |
| Records that a SQL query reads (\`--max-records\`) | No limit in \`sql\`. In the dashboard, ${count(sql.SHARED_QUERY_LIMITS.maxRecords)} records and ${size(sql.SHARED_QUERY_LIMITS.maxBytes)} of text. | The query runs on the newest records, and \`sql\` warns and exits with code 6. |
| Result of a SQL query (\`--max-rows\`) | ${count(sql.DEFAULT_QUERY_LIMITS.maxRows)} rows, and ${size(sql.MAX_RESULT_BYTES)} | The result is cut off, and \`sql\` warns and exits with code 6. |
| Memory of a SQL query | ${size(sql.MAX_MEMORY_BYTES)} | The query is killed, and \`sql\` exits with code 1. If you set \`--max-rows\` or \`--max-records\` above ${count(sql.SHARED_QUERY_LIMITS.maxRecords)}, this limit and the size limit of the result grow in proportion. Even then, SQLite itself uses at most 1 GiB, or 2 GiB if the query has no temporary files. |
| Time of a SQL query (\`--max-time\`) | ${seconds(sql.MIN_EVALUATION_MS)} plus one second per ${count(sql.RECORDS_PER_SECOND)} records, not counting the time to read them. In the dashboard, ${seconds(sql.SHARED_QUERY_LIMITS.timeoutMs)} in total. | With \`--max-time\` and in the dashboard, reading stops after half of the time. A query that exceeds the limit is killed, and \`sql\` exits with code 1. |
| Records that \`tail -n\` holds at once | ${size(NEWEST_RECORDS_MAX_HELD_BYTES)} | The records are fetched a second time, in parts. The limit is lower for fewer than 64 partitions. \`tail\` also keeps a small index entry for each record. |

\`import\`, \`export\`, \`console-producer\`, \`console-consumer\` and \`grep\` stream their data, so files and topics can have any size.
The exception is \`import --pace\`.

## Records and requests

| Limit | Value | When it is exceeded |
|---|---|---|
| Record batch (\`message.max.bytes\`) | ${size(brokerDefault('message.max.bytes'))} | The batch is rejected. A topic can override this with \`max.message.bytes\`. |
| Record batch after decompression | ${size(DEFAULT_MAX_DECOMPRESSED_BYTES)} | The batch is rejected. |
| Request (\`socket.request.max.bytes\`) | ${size(brokerDefault('socket.request.max.bytes'))} | The connection is closed. A small [memory budget](operate/memory.md) lowers the default. |
| Array elements in one request | ${count(MAX_ELEMENTS)} | The request is rejected. Arrays of numbers are not counted. |
| String in a request or response | ${size(MAX_STRING_BYTES)} | The message is rejected, as in Kafka. |
| Fetch response (\`fetch.max.bytes\`) | ${size(brokerDefault('fetch.max.bytes'))} | The remaining records follow in the next response. |
| Topic name | ${count(MAX_TOPIC_NAME_LENGTH)} characters | The name is rejected, as in Kafka. |
| Metadata of a committed offset (\`offset.metadata.max.bytes\`) | ${size(brokerDefault('offset.metadata.max.bytes'))} | The commit is rejected. |
| Metadata records created by one admin request | ${count(MAX_RECORDS_PER_USER_OPERATION)} | The request is rejected, as in Kafka. Each new partition is one record. |
| Time to match a group's subscription regex | ${seconds(TOPIC_PATTERNS_TIME_LIMIT_MS)} | The regex is rejected as invalid. |
| Regex for transactions or client metrics, with repeats expanded | ${count(MAX_EXPANDED_LENGTH)} tokens | The regex is rejected. |
| Topology description of a streams group | ${size(TOPOLOGY_DESCRIPTIONS_MAX_BYTES)} | The description is not stored. |
| Topology descriptions on one node | ${size(TOPOLOGY_DESCRIPTIONS_MAX_HELD_BYTES)} | The oldest are dropped, and requested from the application again when needed. |
| A worker's unfinished records (\`maxBufferedRecords\`, \`maxBufferedBytes\`) | ${count(DEFAULT_WORKER_SETTINGS.maxBufferedRecords)} and ${size(DEFAULT_WORKER_SETTINGS.maxBufferedBytes)} | The [worker](../guides/develop/services.md#process-records-concurrently) takes no more records from a partition that has used its share of the buffer, until some of its records finish. |
| Hopping windows that contain one record | ${count(MAX_OVERLAP)} | The options are rejected. |

## Incomplete results

| Limit | Value | When it is exceeded |
|---|---|---|
| Wait for a partition without a leader, or for an open transaction | ${seconds(ELECTION_MS)} | The result is incomplete (exit code 6). |
| Wait for a failover from a leader that does not respond | ${seconds(FAILOVER_MS)} | The result is incomplete (exit code 6). |
| Places (such as partitions, groups or brokers) that a message about missing data names | ${count(MAX_PLACES)} | The others are counted. |

Without the Describe permission on \`__consumer_offsets\` or \`__transaction_state\`, a listing cannot detect a coordinator that is offline.
Coordinators omit offsets in topics that the user may not describe, so a single run of \`kts lag\` cannot report them as missing.
The library's \`listGroups\`, \`listTransactions\` and \`findUnhealthyTopics\` do not report an offline coordinator or a lost quorum.

## Diagnosis

| Limit | Value | When it is exceeded |
|---|---|---|
| Findings | ${count(MAX_FINDINGS)} | The least severe are left out and counted. |
| Held-back groups that a finding names | ${count(MAX_HELD_BACK_GROUPS)} | The other groups are only counted, and their pages in the dashboard do not show the incident. |
| Silences of findings | ${count(MAX_SILENCES)} | The silence is rejected. |
| Duration of a silence, and time until its start | ${count(MAX_SILENCE_DAYS)} days | The same. |
| Topics whose configs are read | ${count(MAX_SUSPECTS.topicLimits)} | The check is reported as incomplete. |
| Stalled partitions that are searched for open transactions | ${count(MAX_SUSPECTS.producers)} | The same. |
| Open transactions whose transactional ID is looked up | ${count(MAX_SUSPECTS.transactionOwner)} | The same. |
| Logs whose ages are looked up | ${count(MAX_SUSPECTS.records)} | The same. |
| Mirrors | ${count(MAX_SUSPECTS.mirrorReports)} | The same. |
| Hot partitions whose keys are sampled | ${count(MAX_SUSPECTS.topKey)} | The same. |
| Fetches past aborted records, to find the next record of a stalled group | ${count(MAX_FETCHES)} | The same. |
| Records in a status topic of Connect | ${count(MAX_STATUS_RECORDS)} | The connectors in that topic are listed as not checked. |
| Records read from each partition of \`__consumer_offsets\` | ${count(HISTORY_RECORDS)} | Older commits and departures of a group are unknown. |
| Bytes of aborted records that one sample of the lag reads | ${size(MAX_ABORTED_BYTES)} | The age of the lag is unknown in this sample. The next sample continues where this one stopped. |

## Schema formats

| Limit | Value | When it is exceeded |
|---|---|---|
| Schema text | ${size(schemaLimits.MAX_SCHEMA_BYTES)} | The schema is rejected. |
| Schema with all its references | ${size(schemaLimits.MAX_TOTAL_SCHEMA_BYTES)} | The schema is rejected. |
| Direct and indirect references of a schema | ${count(schemaLimits.MAX_REFERENCES)} | The schema is rejected. |
| Nesting of a schema, or of a record that has a schema | ${count(schemaLimits.MAX_NESTING)} levels | The schema or record is rejected. |
| Nesting of Protobuf message definitions | ${count(MAX_PROTO_NESTING)} levels | The schema is rejected. |
| Steps of checking compatibility, or of generating one sample record | ${count(schemaLimits.MAX_STEPS)} | The schemas count as incompatible, or no record is generated. |
| Differences that a compatibility check reports | ${count(schemaLimits.MAX_INCOMPATIBILITIES)} | Further differences are omitted. |
| Steps of validating and encoding a record | ${count(schemaLimits.MAX_RECORD_STEPS)} | The record is rejected. |
| Steps of matching an Avro reader schema to one written schema | ${count(schemaLimits.MAX_STEPS)} | Records that need further steps are not decoded. |
| Growth of a record when it is decoded | ${size(schemaLimits.MAX_EXPANSION_BYTES)} | The record is not decoded. For a small record, the limit is lower: 4 MiB plus 256 times the record's size. |
| Digits of a decimal | ${count(MAX_DECIMAL_DIGITS)} | The record is rejected. An Avro type of greater precision is read as bytes. |
| Schemas that a reader of records caches | ${size(MAX_CACHED_SCHEMA_BYTES)} | The oldest schemas are fetched again when needed. |
| Failed requests for schemas within 30 seconds | ${count(MAX_FAILED_SCHEMA_REQUESTS)} | Records with other new schema ids are shown raw until the 30 seconds have passed. An unknown id counts once, although it is requested with and without its subject. |
| Consecutive schemas for which the registry responds with status 500 | ${count(MAX_SERVER_ERRORS)} | No schema is requested for 30 seconds, and records with new ids are shown raw. |

JSON Schema patterns run on RE2. A pattern cannot run if it uses lookaround or backreferences, or has more than 1,000 elements
once its repeats are expanded. You can register a schema with such a pattern, but a record that must be checked against the
pattern is rejected. \`format\` is not checked, and \`$dynamicRef\` resolves as \`$ref\` does.

## Connections and rates

By default, a node limits neither the number of connections nor the rate of connections, bytes or requests. Set
\`max.connections\`, \`max.connections.per.ip\`, \`max.connection.creation.rate\` or client quotas to do so; see
[operations](../guides/operate/operations.md). The following limits always apply.

| Limit | Value | When it is exceeded |
|---|---|---|
| Memory for pending requests, unless \`queued.max.request.bytes\` is set | A share of the [memory budget](operate/memory.md) | The node pauses reading from sockets. |
| Pending requests on one connection | ${count(MAX_WAITING_REQUESTS)} | The node pauses reading from that connection. |
| Size of the pending requests on one connection | ${size(MAX_WAITING_BYTES)}, or a quarter of the memory for pending requests | The node pauses reading from that connection. |
| Connections waiting because of \`max.connections\` | ${count(CONNECTION_LIMITS_MAX_WAITING)} | Further connections are closed. |
| Connections beyond the [memory budget's](operate/memory.md#who-waits), which wait or come from other nodes | ${count(MAX_EXTRA_CONNECTIONS)} | The client that has waited the longest is disconnected. |
| Connections waiting on one listener because of the creation rate | ${count(CONNECTION_RATES_MAX_WAITING)} | Further connections are closed. |
| Bytes that a network thread reads ahead | ${size(MIN_READ_AHEAD_BYTES)} per connection. A busy connection can reach ${size(MAX_READ_AHEAD_BYTES)} by borrowing from an allowance of ${size(THREAD_ALLOWANCE_BYTES)} that the thread's connections share. | The connection is not read until the node has caught up. |
| Concurrent TLS handshakes | ${count(MAX_IN_PROGRESS)} | Further handshakes wait. |
| Waiting TLS handshakes | ${count(HANDSHAKES_MAX_WAITING)} | Further connections are closed. |
| Duration of a TLS handshake | ${seconds(HANDSHAKES_TIME_LIMIT_MS)} | The connection is closed. This happens sooner if other handshakes are waiting. |
| Duration of the first SASL authentication | ${seconds(SASL_LOGIN_TIME_LIMIT_MS)} | The connection is closed. |
| Idle time of a connection (\`connections.max.idle.ms\`) | ${seconds(brokerDefault('connections.max.idle.ms'))} | The connection is closed. |
| Records of one partition that wait for a slow disk | ${size(BACKLOG_BYTES)} | The node pauses reading from each connection that adds to them. |
| Records of one log directory that wait for a slow disk | A share of the [memory budget](operate/memory.md) | Produce requests fail with a retriable error. The node starts to pause connections when the waiting records reach an eighth of the limit. The buffers that hold the records can take up to twice the records' size, and the node keeps up to ${size(FRAME_POOL_BYTES)} of these buffers until the disk recovers. |
| Wait for a write to a hung disk (\`kts.log.dir.stall.timeout.ms\`) | ${seconds(brokerDefault(STALL_TIMEOUT))} | The directory's replicas leave the ISR. |
| Truncated records that one log directory sets aside (\`kts.log.set.aside.bytes\`) | ${size(brokerDefault(SET_ASIDE_BYTES))} | Further records are truncated without a copy, and their offsets are logged. |
| Reads of old records that wait for one log directory | ${count(MAX_WAITING_PREFETCHES)} | Further requests wait without reading and time out. |
| Remote records that a rebuilt replica searches for the recent batches of producers | ${size(TAIL_BYTES)}, ${count(MAX_TAIL_SEGMENTS)} segments | Among the older records, the replica knows only the last batch of each producer. A retry of any other batch fails with OUT_OF_ORDER_SEQUENCE_NUMBER, and the client may write that batch a second time. The leader then [logs a warning](../guides/operate/durability.md#retries-that-a-leader-does-not-recognize). |
| Partition logs that requests open at once, just after the node starts | ${count(MAX_OPENED_PER_TURN)} | Requests for the other partitions fail with NOT_LEADER_OR_FOLLOWER, and clients retry. |
| Segment and index files that are open at once | ${count(MAX_POOL_SIZE)} | The least recently used are closed. The limit is lower if \`ulimit -n\` is low, or if connections use many file descriptors. A new connection is closed if it would leave too few descriptors. |

## Dashboard requests

| Limit | Value | When it is exceeded |
|---|---|---|
| Request body | ${size(MAX_BODY_BYTES)} | The request is rejected. |
| Rows in one page of a list | ${count(MAX_PAGE_SIZE)} | The request is rejected. |
| Time that the regexes of a search may block other requests | ${seconds(MAX_REGEX_TIME_MS)} | The search fails with status 400. |
| Running replays in one cluster | ${count(MAX_RUNNING_REPLAYS)} | Another replay fails with status 429. |
| Replays that are listed for one cluster | ${count(MAX_KEPT_REPLAYS)} | The oldest replay that has ended is removed from the list, and remains in the audit log. |
| Messages selected one by one for a replay | ${count(MAX_REPLAY_SELECTION)} | The request is rejected. Use a filter or a range. |
| Time that the preview of a replay searches | ${seconds(REPLAY_PREVIEW_MS)} | The preview's counts are lower bounds. The replay itself still searches the whole range. |
| Original topics that a replay offers | ${count(MAX_ORIGINAL_TOPICS)} | Further topics are not offered. |
| Time that a stopping dashboard waits for its cancelled replays | ${seconds(REPLAY_STOP_WAIT_MS)} | The dashboard stops. A transaction that is still open holds back the target's \`read_committed\` consumers until it times out. |
| Records that the produce dialog samples for a schema, if the topic has no subject | The last ${count(SAMPLED_OFFSETS_PER_PARTITION)} offsets of ${count(MAX_SAMPLED_PARTITIONS)} partitions | A schema that only other records use is not offered. |
| Heap of a dashboard beside a node | ${size(MAX_HEAP_MB * 2 ** 20)}, or its part of the [memory budget](operate/memory.md) | The dashboard stops, and the node keeps running. |

## Dashboard access

| Limit | Value | When it is exceeded |
|---|---|---|
| Failed sign-ins for one account from one address in 5 minutes | ${count(SIGN_IN_LIMITS.pair)} | Sign-ins fail with status 429 until the 5 minutes have passed. |
| Failed sign-ins for one account in 5 minutes | ${count(SIGN_IN_LIMITS.account)} | The same. Existing sessions keep working. |
| Failed sign-ins from one address in 5 minutes | ${count(SIGN_IN_LIMITS.address)} | The same. |
| Passwords waiting to be checked | ${count(MAX_WAITING_HASHES)} | The request fails with status 429. |
| Body of a sign-in request | ${size(MAX_SIGN_IN_BYTES)} | The request is rejected. |
| Characters in a password | ${count(MAX_PASSWORD_LENGTH)} | The password is rejected. The minimum is 8. |
| Sessions of one user | ${count(MAX_SESSIONS_PER_USER)} | The oldest session ends. |
| Accounts | ${count(MAX_ACCOUNTS)} | The new account is rejected. |
| Custom roles | ${count(MAX_ROLES)} | The new role is rejected. |
| API tokens | ${count(MAX_API_TOKENS)} | The new token is rejected. |
| Changes in the audit log | ${count(MAX_AUDIT_ENTRIES)} | The oldest are deleted. Sign-ins and denied or rejected requests have a separate limit of the same size. |
| Values before and after in the audit log | ${MAX_RECORDED_BYTES / 2 ** 20} MiB | The oldest changes remain listed, but cannot be undone. |
| Values before and after of one change | ${MAX_CHANGE_BYTES / 2 ** 20} MiB | The change is applied, and its remaining steps cannot be undone. |
| Characters in a field of the audit log | ${count(MAX_AUDIT_TEXT_LENGTH)} | The text is cut off. |

## Dashboard alerts and history

| Limit | Value | When it is exceeded |
|---|---|---|
| Alert rules of a cluster | ${count(MAX_ALERT_ROWS.rules)} | The request fails with status 409. |
| Silences of a cluster | ${count(MAX_ALERT_ROWS.silences)} | The request fails with status 409. |
| Alert channels | ${count(MAX_ALERT_ROWS.channels)} | The request fails with status 409. |
| Active alerts of a rule | ${count(MAX_ALERTS_PER_RULE)} | Further alerts are not raised until others resolve. |
| List of alerts in one message | ${size(MAX_LIST_BYTES)} | The rest are counted. A generic webhook gets all of them in \`alerts\`. |
| Messages waiting for a channel | ${count(MAX_QUEUED)} | The oldest is dropped, and listed as failed. A channel sends one message about every 3 s. |
| Stored failed notifications | ${count(MAX_UNDELIVERED)} | The oldest are deleted. The page shows the latest 200. |
| Response time of a channel | ${seconds(CHANNEL_TIMEOUT_MS)} | The delivery is retried. |
| Stored alert events | ${count(MAX_EVENTS)} | The oldest are deleted. The page shows the latest 200. |
| Topics in one time step of the history, and likewise groups | ${count(MAX_SERIES_PER_KIND)} | The least busy topics or groups have a gap in their history. Groups whose ids are longer than 255 characters are not stored. |
| Outgoing rates of topics in one time step of the history, and likewise rates of groups | ${count(MAX_RATE_SERIES)} | The least busy topics or groups have a gap in these rates. |
| Data in the dashboard's file | ${size(MAX_HISTORY_BYTES)} | The oldest history is deleted. |

## Flume agents

These limits apply separately to each avro, http, netcat or syslog source.

| Limit | Value | When it is exceeded |
|---|---|---|
| Connections to a Flume source | ${count(MAX_SOURCE_CONNECTIONS)} | Further connections are closed. |
| Request to an avro or http source | ${size(MAX_SOURCE_REQUEST_BYTES)} | avro closes the connection, and http responds with 413. |
| Events in one request to a Flume source | ${count(MAX_REQUEST_EVENTS)} | avro closes the connection, and http responds with 400. |
| Pending requests of an avro, http or syslogudp source | ${size(MAX_SOURCE_PENDING_BYTES)} | avro closes the connection, http responds with 503, and syslogudp drops messages and logs it. |
| Maximum line length that you can configure for a netcat or syslogtcp source | ${size(MAX_NETWORK_LINE_LENGTH)} | The agent does not start. The defaults are Flume's: 512 characters and 2,500 bytes. |
| Line from an exec source, in bytes | ${count(MAX_EXEC_LINE_BYTES)} | The line becomes several events, with a warning. |

## Schema registry

| Limit | Value | When it is exceeded |
|---|---|---|
| Request to the schema registry | ${size(REGISTRY_MAX_BODY_BYTES)} | The request fails with code 42209. It also fails with that code if the schema exceeds \`max.message.bytes\` of the registry's topic. |
| Subject name | ${count(MAX_SUBJECT_LENGTH)} characters | The request fails with code 42208. |
| Schemas in a response to \`GET /schemas\` | ${count(MAX_LISTED_SCHEMAS)} | Use \`offset\` for the rest. |
| Size of a response to \`GET /schemas\` | ${size(MAX_LISTED_BYTES)} | The request fails with code 42209, and the error names a \`limit\` that fits. |
| Time to compare a schema with the versions of its subject, or to list schemas | ${seconds(MAX_WORK_MS)} | The request fails with code 50002. Other requests are served in the meantime. |
| Different wrong passwords from one address within five minutes | ${count(MAX_WRONG_PASSWORDS)} | Its requests get status 429 until the five minutes have passed. |
| Time to store a change | ${seconds(REGISTRY_WRITE_TIMEOUT_MS)} | The request fails with code 50001 or 50002. The change may still take effect. |
| Connections to a registry listener | ${count(REGISTRY_MAX_CONNECTIONS)} | Further connections are closed. |
| Heap of a registry beside a node | ${size(REGISTRY_MAX_HEAP_MB * 2 ** 20)}, or its part of the [memory budget](operate/memory.md) | The registry stops, and the node keeps running. |
| Response of a schema registry to a client | ${size(REGISTRY_MAX_RESPONSE_BYTES)} | The request fails. |
| Changed lines in a schema diff | ${count(MAX_CHANGED_LINES)} | One schema is shown as removed and the other as added. |

## Kafka Connect's worker

| Limit | Value | When it is exceeded |
|---|---|---|
| Request to the REST API | ${size(CONNECT_MAX_BODY_BYTES)} | The request fails with status 413. |
| Connector name | ${count(MAX_CONNECTOR_NAME_LENGTH)} characters | The request fails with status 400. |
| Different wrong passwords from one address within five minutes | ${count(MAX_WRONG_PASSWORDS)} | Its requests get status 429 until the five minutes have passed. |
| Time to write to an internal topic, or to read it to its end | ${seconds(CONNECT_STORE_TIMEOUT_MS)} | The request fails with status 500. The change may still take effect. |
| Heap of a worker beside a node | ${size(CONNECT_MAX_HEAP_MB * 2 ** 20)}, or its part of the [memory budget](operate/memory.md) | The worker stops, and the node keeps running. |

## Security

| Limit | Value | When it is exceeded |
|---|---|---|
| SASL request before authentication (\`sasl.server.max.receive.size\`) | ${size(brokerDefault('sasl.server.max.receive.size'))} | The connection is closed. |
| Iterations of a stored SCRAM credential | ${count(SCRAM_MAX_ITERATIONS)} | The credential is rejected, as in Kafka. |
| Key derivation iterations in a key store | ${count(PASSWORD_ENCRYPTION_MAX_ITERATIONS)} | The store is rejected. |
| Nesting of ASN.1 in a key store | ${count(MAX_DEPTH)} levels | The store is rejected. |
| Response of an identity provider | ${size(HTTP_CLIENT_MAX_BYTES)} | The request fails. |
| Redirects from an identity provider | ${count(MAX_REDIRECTS)} | The request fails. |

## Collecting log files

| Limit | Value | When it is exceeded |
|---|---|---|
| Files that a collector keeps open | ${count(MAX_OPEN_FILES)} | Further files are open only while they are read. The limit is at most half of \`ulimit -n\`. |
| Bytes of a container's log that are held in memory while a split line waits for its last part | ${size(MAX_JOINED_BYTES)} | The line is sent in several records. The limit is at least twice the size limit of a line. |
| Wait for the last part of a container's line | ${seconds(PARTIAL_LINE_TIMEOUT_MS)} | The line is sent as it is. |
| Files with their own lag metric | ${count(MAX_FILE_SERIES)} | The files with the smallest lag count only in the total. |

## Test clusters

| Limit | Value | When it is exceeded |
|---|---|---|
| Brokers of a test cluster | ${count(MAX_BROKERS)} | The cluster does not start. |
| Entries in the request log, one for each request and one for each of its partitions | ${count(MAX_LOG_ENTRIES)} | The oldest are dropped, and a query that may have missed one fails. |
| Request to the control API | ${size(MAX_CONTROL_BODY_BYTES)} | The request fails with status 413. |
| Input records per second of a chaos run | ${count(MAX_CHAOS_RATE)} | The run does not start. |

## Mirroring

| Limit | Value | When it is exceeded |
|---|---|---|
| Problems in the status of a mirror | ${count(MAX_STATUS_PROBLEMS)} | The status only counts the least severe problems. You can read them in the output of \`mirror run\`. |
| Time to match a mirror's patterns for its status | ${count(MAX_MATCH_MS)} ms | The status fails, and the dashboard shows the mirror as unreadable. |
| Clusters in an \`mm2.properties\` file | ${count(MAX_CLUSTERS)} | The file is rejected. |
| Offsets searched for a record that MirrorMaker has copied | ${count(MAX_SEARCHED_OFFSETS)} | The consumer group is reported, and its offset in the target is left unchanged. |

## Metrics

| Limit | Value | When it is exceeded |
|---|---|---|
| Metrics pushed by a client (\`telemetry.max.bytes\`) | ${size(brokerDefault('telemetry.max.bytes'))} | The push is rejected. |
| Pushed metrics after decompression | ${size(MAX_DECOMPRESSED_BYTES)} | The metrics are not decoded. |
| Clients whose metrics a broker keeps | ${count(MAX_INSTANCES)} | The least recently seen clients are dropped. |
| Memory for pushed metrics | ${size(CLIENT_METRICS_MANAGER_MAX_HELD_BYTES)} | The least recently seen clients are dropped. |
| Client series served to Prometheus | ${count(MAX_SERIES)} | The least recently seen clients are omitted. |
| Connections to the metrics endpoint | ${count(MAX_CONNECTIONS)} | Further connections are closed. |
`;

it('docs/reference/limits.md is up to date', async () => {
  await expect(PAGE).toMatchFileSnapshot('../../docs/reference/limits.md');
});
