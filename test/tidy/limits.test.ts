/** Every figure on the limits page equals the constant or config default that enforces it. */

import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import * as clusterFile from '../../src/admin/apply/yaml-events.ts';
import * as yamlTree from '../../src/admin/apply/yaml-tree.ts';
import { MAX_PLACES } from '../../src/admin/completeness/gap-summary.ts';
import { ELECTION_MS, FAILOVER_MS } from '../../src/admin/completeness/offset-lookup.ts';
import { MAX_IMPORT_LINE_BYTES } from '../../src/admin/records/export-format.ts';
import { MAX_REPORTED_LINES } from '../../src/admin/records/import/importer.ts';
import { MAX_IMPORT_DEPTH } from '../../src/admin/records/import/record-lines.ts';
import { MAX_HELD_BYTES as NEWEST_RECORDS_MAX_HELD_BYTES } from '../../src/admin/records/newest-records.ts';
import { MAX_FAILED_SCHEMA_REQUESTS, MAX_SERVER_ERRORS } from '../../src/admin/records/schema-decoder.ts';
import { MAX_OPENED_PER_TURN } from '../../src/broker/partition/deferred-partitions.ts';
import {
  MAX_HELD_BYTES as CLIENT_METRICS_MANAGER_MAX_HELD_BYTES,
  MAX_INSTANCES,
} from '../../src/broker/telemetry/client-metrics-manager.ts';
import { DEFAULT_PRODUCER_SETTINGS } from '../../src/client/producer/settings.ts';
import { LINE_SLACK_BYTES } from '../../src/commands/console-producer/feed.ts';
import { MAX_FILE_SERIES } from '../../src/commands/tail-source/metrics.ts';
import { BROKER_KEYS } from '../../src/config/keys/broker-keys.ts';
import { KTS_BROKER_KEYS, STALL_TIMEOUT } from '../../src/config/keys/kts-keys.ts';
import { MAX_JSON_DEPTH } from '../../src/console/files/json-scanner.ts';
import { MAX_PROPERTIES_BYTES } from '../../src/console/files/properties-file.ts';
import { MAX_TEXT_FILE_BYTES } from '../../src/console/files/text-file.ts';
import { MAX_SHELL_LINE_BYTES } from '../../src/console/input-lines.ts';
import { MAX_PRETTY_DEPTH, MAX_PRETTY_LENGTH } from '../../src/console/records/pretty-json.ts';
import { MAX_RECORDS_PER_USER_OPERATION } from '../../src/controller/operation.ts';
import { TIME_LIMIT_MS as TOPIC_PATTERNS_TIME_LIMIT_MS } from '../../src/coordinator/group/consumer/topic-patterns.ts';
import {
  MAX_BYTES as TOPOLOGY_DESCRIPTIONS_MAX_BYTES,
  MAX_HELD_BYTES as TOPOLOGY_DESCRIPTIONS_MAX_HELD_BYTES,
} from '../../src/coordinator/group/streams/topology-descriptions.ts';
import { MAX_CONNECTIONS } from '../../src/http/metrics-server.ts';
import { MAX_WAITING as CONNECTION_RATES_MAX_WAITING } from '../../src/network/quotas/connection-rates.ts';
import { MAX_WAITING as CONNECTION_LIMITS_MAX_WAITING } from '../../src/network/server/connection-limits.ts';
import {
  MAX_WAITING as HANDSHAKES_MAX_WAITING,
  TIME_LIMIT_MS as HANDSHAKES_TIME_LIMIT_MS,
  MAX_IN_PROGRESS,
} from '../../src/network/server/handshakes.ts';
import { DEFAULT_REQUEST_MEMORY_BYTES } from '../../src/network/server/request-server.ts';
import { TIME_LIMIT_MS as SASL_LOGIN_TIME_LIMIT_MS } from '../../src/network/server/sasl-login.ts';
import { MAX_WAITING_BYTES, MAX_WAITING_REQUESTS } from '../../src/network/server/server-connection.ts';
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '../../src/protocol/batch/record.ts';
import { MAX_ELEMENTS, MAX_STRING_BYTES } from '../../src/protocol/compiler/reader.ts';
import { MAX_DECOMPRESSED_BYTES } from '../../src/protocol/otlp/reader.ts';
import { MAX_TOPIC_NAME_LENGTH } from '../../src/protocol/topic-name.ts';
import { MAX_WRONG_PASSWORDS } from '../../src/registry/http/app.ts';
import { MAX_BODY_BYTES as REGISTRY_MAX_BODY_BYTES } from '../../src/registry/http/http-request.ts';
import { MAX_SUBJECT_LENGTH } from '../../src/registry/http/request.ts';
import { MAX_LISTED_BYTES, MAX_LISTED_SCHEMAS } from '../../src/registry/http/routes.ts';
import { MAX_CONNECTIONS as REGISTRY_MAX_CONNECTIONS } from '../../src/registry/registry.ts';
import { MAX_HEAP_MB as REGISTRY_MAX_HEAP_MB } from '../../src/registry/registry-thread.ts';
import { WRITE_TIMEOUT_MS as REGISTRY_WRITE_TIMEOUT_MS } from '../../src/registry/store/schema-log.ts';
import { MAX_WORK_MS } from '../../src/registry/work-limit.ts';
import { MAX_EXPANDED_LENGTH } from '../../src/runtime/linear-regex.ts';
import { MAX_BYTES as HTTP_CLIENT_MAX_BYTES, MAX_REDIRECTS } from '../../src/runtime/net/http-client.ts';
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
import { MAX_EXEC_LINE_BYTES } from '../../src/sources/flume/sources/exec.ts';
import {
  MAX_NETWORK_LINE_LENGTH,
  MAX_REQUEST_EVENTS,
  MAX_SOURCE_CONNECTIONS,
  MAX_SOURCE_PENDING_BYTES,
  MAX_SOURCE_REQUEST_BYTES,
} from '../../src/sources/flume/sources/network.ts';
import { PARTIAL_LINE_TIMEOUT_MS } from '../../src/sources/tail/container-lines.ts';
import { MAX_JOINED_BYTES } from '../../src/sources/tail/container-reader.ts';
import { MAX_OPEN_FILES } from '../../src/sources/tail/open-files.ts';
import { MAX_WAITING_PREFETCHES } from '../../src/storage/directories/cold-reads.ts';
import { MAX_QUEUED_BYTES as DISK_MAX_QUEUED_BYTES } from '../../src/storage/directories/disk-monitor.ts';
import { MAX_POOL_SIZE } from '../../src/storage/file-pool.ts';
import { BACKLOG_BYTES } from '../../src/storage/log/write-batch.ts';
import { MAX_ACCOUNTS, MAX_ROLES } from '../../src/web/server/access/accounts.ts';
import { MAX_AUDIT_ENTRIES, MAX_AUDIT_TEXT_LENGTH } from '../../src/web/server/access/audit-log.ts';
import { SIGN_IN_LIMITS } from '../../src/web/server/access/authenticator.ts';
import { MAX_API_TOKENS, MAX_SESSIONS_PER_USER } from '../../src/web/server/access/credentials.ts';
import { MAX_PASSWORD_LENGTH, MAX_WAITING_HASHES } from '../../src/web/server/access/passwords.ts';
import { TIMEOUT_MS as CHANNEL_TIMEOUT_MS } from '../../src/web/server/alerts/channels.ts';
import { MAX_UNDELIVERED } from '../../src/web/server/alerts/delivery-store.ts';
import { MAX_ALERTS_PER_RULE, MAX_EVENTS } from '../../src/web/server/alerts/monitor.ts';
import { MAX_LIST_BYTES } from '../../src/web/server/alerts/notification.ts';
import { MAX_QUEUED } from '../../src/web/server/alerts/outbox.ts';
import { MAX_ROWS as MAX_ALERT_ROWS } from '../../src/web/server/alerts/store.ts';
import { MAX_HEAP_MB } from '../../src/web/server/dashboard-thread.ts';
import { MAX_BODY_BYTES, MAX_SIGN_IN_BYTES } from '../../src/web/server/handle-route.ts';
import { MAX_REGEX_TIME_MS } from '../../src/web/server/messages/bounded-filter.ts';
import { MAX_PAGE_SIZE } from '../../src/web/server/paging.ts';
import { MAX_BYTES as MAX_HISTORY_BYTES, MAX_SERIES_PER_KIND } from '../../src/web/server/stored-history.ts';
import { ROOT } from './tree.ts';

/** By the first cell of each row. Rows that name a broker config in parentheses use its default instead. */
const CONSTANTS: Readonly<Record<string, number>> = {
  'Line read by `import`': MAX_IMPORT_LINE_BYTES,
  'Nesting of a line read by `import`': MAX_IMPORT_DEPTH,
  'Invalid lines that `import` reports individually': MAX_REPORTED_LINES,
  'Record sent by `console-producer` (`max.request.size`)': DEFAULT_PRODUCER_SETTINGS.maxRequestBytes,
  'Excess over `max.request.size` that `console-producer` buffers': LINE_SLACK_BYTES,
  'Line piped to `metadata-shell` or `zk-cli`': MAX_SHELL_LINE_BYTES,
  'JSON plan or offsets file': MAX_TEXT_FILE_BYTES,
  'Cluster file of `apply`': clusterFile.MAX_FILE_BYTES,
  'Cluster file with its aliases expanded': yamlTree.MAX_EXPANDED_LENGTH,
  'List items and keys of a cluster file': clusterFile.MAX_INDICATORS,
  'List items and keys with aliases expanded': yamlTree.MAX_EXPANDED_ITEMS,
  'Nesting of a cluster file': clusterFile.MAX_NESTING,
  'JSON that is coloured and indented': MAX_PRETTY_LENGTH,
  'Nesting of JSON that is indented': MAX_PRETTY_DEPTH,
  'Nesting of a JSON plan': MAX_JSON_DEPTH,
  'Properties file': MAX_PROPERTIES_BYTES,
  'Records that `tail -n` holds at once': NEWEST_RECORDS_MAX_HELD_BYTES,
  'Schema text': schemaLimits.MAX_SCHEMA_BYTES,
  'Schema with all its references': schemaLimits.MAX_TOTAL_SCHEMA_BYTES,
  'Direct and indirect references of a schema': schemaLimits.MAX_REFERENCES,
  'Nesting of a schema or of a record that has one': schemaLimits.MAX_NESTING,
  'Nesting of Protobuf message definitions': MAX_PROTO_NESTING,
  'Steps of a compatibility check or of one sample record': schemaLimits.MAX_STEPS,
  'Differences that a compatibility check reports': schemaLimits.MAX_INCOMPATIBILITIES,
  'Steps of validating and encoding a record': schemaLimits.MAX_RECORD_STEPS,
  'Schemas that a reader of records caches': MAX_CACHED_SCHEMA_BYTES,
  'Failed requests for schemas within 30 seconds': MAX_FAILED_SCHEMA_REQUESTS,
  'Growth of a record when it is decoded': schemaLimits.MAX_EXPANSION_BYTES,
  'Digits of a decimal': MAX_DECIMAL_DIGITS,
  'Record batch after decompression': DEFAULT_MAX_DECOMPRESSED_BYTES,
  'Array elements in one request': MAX_ELEMENTS,
  'String in a request or response': MAX_STRING_BYTES,
  'Topic name': MAX_TOPIC_NAME_LENGTH,
  'Metadata records created by one admin request': MAX_RECORDS_PER_USER_OPERATION,
  "Time to match a group's subscription regex": TOPIC_PATTERNS_TIME_LIMIT_MS,
  'Regex for transactions or client metrics, with repeats expanded': MAX_EXPANDED_LENGTH,
  'Topology description of a streams group': TOPOLOGY_DESCRIPTIONS_MAX_BYTES,
  'Topology descriptions on one node': TOPOLOGY_DESCRIPTIONS_MAX_HELD_BYTES,
  'Memory for pending requests, unless `queued.max.request.bytes` is set': DEFAULT_REQUEST_MEMORY_BYTES,
  'Pending requests on one connection': MAX_WAITING_REQUESTS,
  'Size of the pending requests on one connection': MAX_WAITING_BYTES,
  'Connections waiting because of `max.connections`': CONNECTION_LIMITS_MAX_WAITING,
  'Connections waiting on one listener because of the creation rate': CONNECTION_RATES_MAX_WAITING,
  'Concurrent TLS handshakes': MAX_IN_PROGRESS,
  'Waiting TLS handshakes': HANDSHAKES_MAX_WAITING,
  'Duration of a TLS handshake': HANDSHAKES_TIME_LIMIT_MS,
  'Duration of the first SASL authentication': SASL_LOGIN_TIME_LIMIT_MS,
  'Records of one partition that wait for a slow disk': BACKLOG_BYTES,
  'Records of one log directory that wait for a slow disk': DISK_MAX_QUEUED_BYTES,
  'Reads of old records that wait for one log directory': MAX_WAITING_PREFETCHES,
  'Partitions that requests open at once, just after a start': MAX_OPENED_PER_TURN,
  'Segment and index files that are open at once': MAX_POOL_SIZE,
  'Alert rules of a cluster': MAX_ALERT_ROWS.rules,
  'Silences of a cluster': MAX_ALERT_ROWS.silences,
  'Request body': MAX_BODY_BYTES,
  'Rows in one page of a list': MAX_PAGE_SIZE,
  'Time that the regexes of a search may block other requests': MAX_REGEX_TIME_MS,
  'Heap of a dashboard beside a node': MAX_HEAP_MB * 1024 * 1024,
  'Failed sign-ins for one account from one address in 5 minutes': SIGN_IN_LIMITS.pair,
  'Failed sign-ins for one account in 5 minutes': SIGN_IN_LIMITS.account,
  'Failed sign-ins from one address in 5 minutes': SIGN_IN_LIMITS.address,
  'Passwords waiting to be checked': MAX_WAITING_HASHES,
  'Body of a sign-in request': MAX_SIGN_IN_BYTES,
  'Characters in a password': MAX_PASSWORD_LENGTH,
  'Sessions of one user': MAX_SESSIONS_PER_USER,
  Accounts: MAX_ACCOUNTS,
  'Custom roles': MAX_ROLES,
  'API tokens': MAX_API_TOKENS,
  'Changes in the audit log': MAX_AUDIT_ENTRIES,
  'Characters in a field of the audit log': MAX_AUDIT_TEXT_LENGTH,
  'Alert channels': MAX_ALERT_ROWS.channels,
  'Active alerts of a rule': MAX_ALERTS_PER_RULE,
  'List of alerts in one message': MAX_LIST_BYTES,
  'Messages waiting for a channel': MAX_QUEUED,
  'Response time of a channel': CHANNEL_TIMEOUT_MS,
  'Stored alert events': MAX_EVENTS,
  'Topics, and groups, in a step of the history': MAX_SERIES_PER_KIND,
  "Data in the dashboard's file": MAX_HISTORY_BYTES,
  'Connections to a Flume source': MAX_SOURCE_CONNECTIONS,
  'Request to an avro or http source': MAX_SOURCE_REQUEST_BYTES,
  'Events in one request to a Flume source': MAX_REQUEST_EVENTS,
  'Pending requests of an avro, http or syslogudp source': MAX_SOURCE_PENDING_BYTES,
  'Highest line limit of a netcat or syslogtcp source': MAX_NETWORK_LINE_LENGTH,
  'Line from an exec source, in bytes': MAX_EXEC_LINE_BYTES,
  'Request to the schema registry': REGISTRY_MAX_BODY_BYTES,
  'Subject name': MAX_SUBJECT_LENGTH,
  'Schemas in a response to `GET /schemas`': MAX_LISTED_SCHEMAS,
  'Size of a response to `GET /schemas`': MAX_LISTED_BYTES,
  'Time to compare a schema with the versions of its subject, or to list schemas': MAX_WORK_MS,
  'Different wrong passwords from one address within five minutes': MAX_WRONG_PASSWORDS,
  'Time to store a change': REGISTRY_WRITE_TIMEOUT_MS,
  'Connections to a registry listener': REGISTRY_MAX_CONNECTIONS,
  'Heap of a registry beside a node': REGISTRY_MAX_HEAP_MB * 1024 * 1024,
  'Response of a schema registry to a client': REGISTRY_MAX_RESPONSE_BYTES,
  'Changed lines in a schema diff': MAX_CHANGED_LINES,
  'Iterations of a stored SCRAM credential': SCRAM_MAX_ITERATIONS,
  'Key derivation iterations in a key store': PASSWORD_ENCRYPTION_MAX_ITERATIONS,
  'Nesting of ASN.1 in a key store': MAX_DEPTH,
  'Response of an identity provider': HTTP_CLIENT_MAX_BYTES,
  'Redirects from an identity provider': MAX_REDIRECTS,
  'Files that a collector keeps open': MAX_OPEN_FILES,
  'Container log held while a line waits for its last part': MAX_JOINED_BYTES,
  "Wait for the last part of a container's line": PARTIAL_LINE_TIMEOUT_MS,
  'Wait for a partition without a leader, or for an open transaction': ELECTION_MS,
  'Wait for a failover from a leader that does not respond': FAILOVER_MS,
  'Places that a message about missing data names': MAX_PLACES,
  'Stored failed notifications': MAX_UNDELIVERED,
  'Consecutive schemas for which the registry responds with status 500': MAX_SERVER_ERRORS,
  'Wait for a write to a hung disk (`kts.log.dir.stall.timeout.ms`)': Number(
    KTS_BROKER_KEYS.get(STALL_TIMEOUT)?.default,
  ),
  'Files with their own lag metric': MAX_FILE_SERIES,
  'Pushed metrics after decompression': MAX_DECOMPRESSED_BYTES,
  'Clients whose metrics a broker keeps': MAX_INSTANCES,
  'Memory for pushed metrics': CLIENT_METRICS_MANAGER_MAX_HELD_BYTES,
  'Client series served to Prometheus': MAX_SERIES,
  'Connections to the metrics endpoint': MAX_CONNECTIONS,
};

const UNITS: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, s: 1000 };

it('documents the limits that the code enforces', () => {
  const page = fs.readFileSync(path.join(ROOT, 'docs/reference/limits.md'), 'utf8');
  const documented: Record<string, number> = {};
  const enforced = { ...CONSTANTS };
  for (const [, name = '', figure = '', unit = ''] of page.matchAll(/^\| (.+?) \| ([\d,]+) ?(\w*) \|/gm)) {
    documented[name] = Number(figure.replaceAll(',', '')) * (UNITS[unit] ?? 1);
    enforced[name] ??= Number(BROKER_KEYS.get(/\(`(.+)`\)/.exec(name)?.[1] ?? '')?.default);
  }
  expect(documented).toEqual(enforced);
});
