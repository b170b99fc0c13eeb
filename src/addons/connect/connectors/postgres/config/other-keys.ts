/** Debezium's keys that kts does not implement: those that cannot change the records are ignored, and the rest rejected. */
import type { ConfigKey, ConfigProblem, Properties } from '../../../plugin/plugin.ts';
import { driverKeyProblems } from '../../database/driver-parameters.ts';

/** Tuning, monitoring, and the details of features whose main key is rejected. */
const IGNORED = `
  connection.validation.timeout.ms custom.metric.tags custom.sanitize.pattern database.exclude.list
  database.include.list database.query.timeout.ms database.tcpKeepAlive errors.max.retries
  executor.shutdown.timeout.ms guardrail.collections.limit.action guardrail.collections.max
  incremental.snapshot.allow.schema.changes
  internal.advanced.metrics.enable internal.legacy.snapshot.max.threads internal.log.position.check.enable
  internal.offset.activity.monitor.interval.ms internal.signal.processor.semaphore.wait.ms
  internal.signal.synchronous.batch.size internal.snapshot.scan.all.columns.force legacy.snapshot.max.threads
  lsn.flush.timeout.action lsn.flush.timeout.ms max.batch.size max.queue.size max.queue.size.in.bytes
  memory.management.schemas.class memory.management.tables.class notification.http.allow.private.networks
  notification.http.retries notification.http.timeout.ms notification.http.url notification.sink.topic.name
  openlineage.integration.config.file.path openlineage.integration.dataset.kafka.bootstrap.servers
  openlineage.integration.job.description openlineage.integration.job.namespace openlineage.integration.job.owners
  openlineage.integration.job.tags poll.interval.ms query.fetch.size retriable.restart.connector.wait.ms
  schema.refresh.mode signal.emit.failure.backoff.ms signal.emit.failure.max.retries
  slot.max.retries slot.retry.delay.ms snapshot.delay.ms snapshot.fetch.size snapshot.isolation.mode
  snapshot.locking.mode.custom.name snapshot.max.threads snapshot.max.threads.multiplier
  snapshot.mode.configuration.based.snapshot.data snapshot.mode.configuration.based.snapshot.on.data.error
  snapshot.mode.configuration.based.snapshot.on.schema.error snapshot.mode.configuration.based.snapshot.schema
  snapshot.mode.configuration.based.start.stream snapshot.mode.custom.name snapshot.query.mode.custom.name
  snapshot.tables.order.by.row.count statistics.metrics.enabled streaming.delay.ms table.ignore.builtin
  event.processing.failure.handling.mode include.schema.comments`;

const USE_JAVA = "remove the key, or run Debezium in Java's Connect against this cluster";
const JAVA_CLASS = `kts cannot load Java classes; ${USE_JAVA}`;
const SOURCE_TYPES = `kts does not add source types to schemas; ${USE_JAVA}`;
const OWN_FLUSH = 'kts always advances the slot to what Kafka has acknowledged; remove the key';

/** Each row has the key, the reason, and the values that mean what kts does anyway. */
const REJECTED: readonly (readonly [string, string, ...string[]])[] = [
  ['converters', JAVA_CLASS],
  ['post.processors', JAVA_CLASS],
  ['topic.naming.strategy', JAVA_CLASS, 'io.debezium.schema.SchemaTopicNamingStrategy'],
  ['sourceinfo.struct.maker', JAVA_CLASS, 'io.debezium.connector.postgresql.PostgresSourceInfoStructMaker'],
  ['transaction.metadata.factory', JAVA_CLASS, 'io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory'],
  ['snapshot.query.mode', 'kts cannot load Java classes; use snapshot.select.statement.overrides', 'select_all'],
  ['notification.enabled.channels', `kts sends no notifications; ${USE_JAVA}`, 'log'],
  ['openlineage.integration.enabled', `kts does not report to OpenLineage; ${USE_JAVA}`, 'false'],
  ['column.propagate.source.type', SOURCE_TYPES],
  ['datatype.propagate.source.type', SOURCE_TYPES],
  ['database.initial.statements', 'kts runs no initial statements; use ALTER ROLE ... SET'],
  ['replica.identity.autoset.values', 'kts does not alter tables; run ALTER TABLE ... REPLICA IDENTITY yourself'],
  ['slot.drop.on.stop', 'every restart would lose changes; remove the key, and drop the slot yourself', 'false'],
  ['slot.stream.params', `kts passes no parameters to pgoutput; ${USE_JAVA}`],
  ['flush.lsn.source', OWN_FLUSH, 'true'],
  ['lsn.flush.mode', OWN_FLUSH, 'connector', 'connector_and_driver'],
  ['xmin.fetch.interval.ms', `kts does not fill in source.xmin; ${USE_JAVA}`, '0'],
];

const REJECTED_PATTERNS: readonly (readonly [RegExp, string])[] = [
  [/^column\.(?:mask|truncate)\./, 'kts does not mask or truncate columns; use column.exclude.list or MaskField'],
  [/^database\.connection\.factory\.class$/, JAVA_CLASS],
];

export const OTHER_KEYS: readonly ConfigKey[] = [
  ...REJECTED.map(([name, reason, ...harmless]): ConfigKey => {
    const isHarmless = (value: string): boolean =>
      ['', ...harmless].some((other) => other.toLowerCase() === value.toLowerCase());
    const check = (value: string): string | undefined => (isHarmless(value) ? undefined : reason);
    return { name, type: 'string', defaultValue: null, documentation: `Not supported: ${reason}.`, check };
  }),
  ...IGNORED.trim()
    .split(/\s+/)
    .map((name): ConfigKey => ({ name, type: 'string', defaultValue: null, documentation: 'Accepted and ignored.' })),
];

/** Returns the problems that no single ConfigKey can find. */
export function crossKeyProblems(config: Properties): ConfigProblem[] {
  const problems = Object.keys(config).flatMap((key) => {
    const reason = REJECTED_PATTERNS.find(([pattern]) => pattern.test(key))?.[1];
    // The name of a hashing key ends with the secret salt.
    const shown = key.replace(/\.with\.salt\..*/s, '');
    return reason === undefined ? [] : { key, message: `${shown} is not supported: ${reason}` };
  });
  for (const subject of ['schema', 'table', 'column', 'message.prefix']) {
    const [include, exclude] = [`${subject}.include.list`, `${subject}.exclude.list`];
    if (config[include] && config[exclude]) {
      problems.push({ key: exclude, message: `${exclude} cannot be combined with ${include}` });
    }
  }
  const key = 'snapshot.select.statement.overrides';
  for (const table of (config[key] ?? '').split(',').map((name) => name.trim())) {
    if (table && !config[`${key}.${table}`]) problems.push({ key, message: `missing query in ${key}.${table}` });
  }
  return [...problems, ...driverKeyProblems(config)];
}
