/** A checked config in the form that the connector uses. */

import { nameAdjuster } from '../../../data/avro-names.ts';
import { getBoolean, getList, getNumber, getString } from '../../../plugin/config.ts';
import type { Properties } from '../../../plugin/plugin.ts';
import type { DatabaseOptions } from '../../database/database.ts';
import { driverKeyOptions } from '../../database/driver-parameters.ts';
import { readSignalSettings } from '../incremental/config.ts';
import { keyColumnPatterns, nameFilter } from './name-patterns.ts';

export interface TableName {
  readonly schema: string;
  readonly name: string;
}

export type Settings = ReturnType<typeof readSettings>;
export type TypeSettings = Settings['types'];

const MAX_TOPIC_LENGTH = 249;
const OVERRIDES = 'snapshot.select.statement.overrides';

export function tableId({ schema, name }: TableName): string {
  return `${schema}.${name}`;
}

function databaseOptions(config: Properties): DatabaseOptions {
  return {
    host: getString(config, 'database.hostname'),
    port: getNumber(config, 'database.port'),
    database: getString(config, 'database.dbname'),
    user: getString(config, 'database.user'),
    password: config['database.password'] ?? '',
    applicationName: 'kts connect',
    ...driverKeyOptions(config),
  };
}

export function readSettings(config: Properties) {
  const text = (key: string): string => getString(config, key);
  const filter = (subject: string) => nameFilter(config[`${subject}.include.list`], config[`${subject}.exclude.list`]);
  const [hasSchema, hasTable] = [filter('schema'), filter('table')];
  const prefix = text('topic.prefix');
  const joined = (...parts: readonly string[]): string => parts.join(text('topic.delimiter'));
  const placeholder = text('unavailable.value.placeholder');
  const signals = readSignalSettings(config);
  return {
    signals,
    database: databaseOptions(config),
    prefix,
    topicOf: ({ schema, name }: TableName): string =>
      joined(prefix, schema, name)
        .replace(/[^\w.-]/g, '_')
        .slice(0, MAX_TOPIC_LENGTH),

    heartbeatTopic: config['topic.heartbeat.name'] || joined(text('topic.heartbeat.prefix'), prefix),
    transactionTopic: config['topic.transaction.name'] || joined(prefix, text('topic.transaction')),
    slot: text('slot.name'),
    isFailoverSlot: getBoolean(config, 'slot.failover'),
    trustsSlot: ['trust_slot', 'trust_greater_lsn'].includes(text('offset.mismatch.strategy')),
    // Debezium does not quote the name, so PostgreSQL folds it.
    publication: text('publication.name').toLowerCase(),
    publicationMode: text('publication.autocreate.mode'),
    publishesViaRoot: getBoolean(config, 'publish.via.partition.root'),
    snapshotMode: text('snapshot.mode').replace('never', 'no_data').replace('exported', 'initial'),
    isInSnapshot: nameFilter(config['snapshot.include.collection.list']),
    snapshotQueries: new Map(
      getList(config, OVERRIDES).map((id) => [id.replaceAll('"', ''), config[`${OVERRIDES}.${id}`]]),
    ),
    lockTimeoutMs: getNumber(config, 'snapshot.lock.timeout.ms'),
    locksAllTables: text('snapshot.locking.mode').toLowerCase() === 'shared',
    /** Differs between two configs that may capture different tables. */
    selection: ['schema.include', 'schema.exclude', 'table.include', 'table.exclude']
      .map((key) => config[`${key}.list`])
      .join('\n'),
    tableOrder: config['table.include.list'] ?? '',
    isCaptured: (table: TableName): boolean =>
      (hasSchema(table.schema) && hasTable(tableId(table))) || tableId(table) === signals.table,
    hasColumn: filter('column'),
    hasMessagePrefix: filter('message.prefix'),
    keyColumns: keyColumnPatterns(config['message.key.columns'] ?? ''),
    skippedOperations: new Set(getList(config, 'skipped.operations')),
    skipsUnchanged: getBoolean(config, 'skip.messages.without.change'),
    hasTombstones: getBoolean(config, 'tombstones.on.delete'),
    hasTransactionMetadata: getBoolean(config, 'provide.transaction.metadata'),
    hasContextHeaders: getBoolean(config, 'extended.headers.enabled'),

    heartbeatIntervalMs: getNumber(config, 'heartbeat.interval.ms'),
    heartbeatQuery: config['heartbeat.action.query'],
    statusIntervalMs: getNumber(config, 'status.update.interval.ms'),
    conversionFailures: text('event.converting.failure.handling.mode'),
    schemaName: nameAdjuster(text('schema.name.adjustment.mode'), '.'),
    fieldName: nameAdjuster(text('field.name.adjustment.mode'), ''),
    types: {
      decimal: text('decimal.handling.mode'),
      time: text('time.precision.mode'),
      interval: text('interval.handling.mode'),
      hstore: text('hstore.handling.mode'),
      binary: text('binary.handling.mode'),
      moneyScale: getNumber(config, 'money.fraction.digits'),
      includesUnknown: getBoolean(config, 'include.unknown.datatypes'),
      placeholder: placeholder.startsWith('hex:') ? Buffer.from(placeholder.slice(4), 'hex') : Buffer.from(placeholder),
    },
  };
}
