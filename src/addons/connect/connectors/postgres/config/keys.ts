/** The keys of Debezium's PostgreSQL connector that kts supports. other-keys.ts classifies the rest. */
import { causeText } from '../../../../../base/logger.ts';
import { NAME_ADJUSTMENTS } from '../../../data/avro-names.ts';
import { atLeast } from '../../../plugin/config.ts';
import { choiceKey } from '../../../plugin/config-keys.ts';
import type { ConfigKey } from '../../../plugin/plugin.ts';
import { SSL_MODES } from '../../database/tls-options.ts';
import { withFormerKeys } from './former-keys.ts';
import { keyColumnPatterns, namePatterns } from './name-patterns.ts';

type Check = NonNullable<ConfigKey['check']>;

function key(type: ConfigKey['type']) {
  return (name: string, defaultValue: string | null, documentation: string, check?: Check): ConfigKey => {
    return { name, type, defaultValue, documentation, ...(check && { check }) };
  };
}

const [text, flag, int, secret] = [key('string'), key('boolean'), key('int'), key('password')];

function required(name: string, documentation: string, check?: Check): ConfigKey {
  return { name, type: 'string', documentation, check: (value) => (value ? check?.(value) : 'a value is required') };
}

function matches(pattern: RegExp, problem: string): Check {
  return (value) => (pattern.test(value) ? undefined : problem);
}

function parses(parse: (value: string) => unknown): Check {
  return (value) => {
    try {
      return void parse(value);
    } catch (error) {
      return causeText(error);
    }
  };
}

function filter(subject: string, names: string): ConfigKey[] {
  return ['include', 'exclude'].map((verb) =>
    text(`${subject}.${verb}.list`, null, `Regexes for the ${names} to ${verb}.`, parses(namePatterns)),
  );
}

const TOPIC_CHARACTERS = matches(/^[\w.-]*$/, 'use only letters, digits, hyphens, dots and underscores');

export const SUPPORTED_KEYS: readonly ConfigKey[] = withFormerKeys([
  required('database.hostname', "The server's host name or address.", matches(/^[^,/]+$/, 'name exactly one host')),
  int('database.port', '5432', "The server's port.", (port) =>
    Number(port) > 0 && Number(port) < 65_536 ? undefined : 'the port must be between 1 and 65535',
  ),
  required('database.user', 'A user with the REPLICATION attribute.'),
  secret('database.password', null, "The user's password."),
  required('database.dbname', 'The database to capture.'),
  { ...choiceKey('database.sslmode', SSL_MODES, 'Whether to use TLS, and what to verify.'), defaultValue: 'prefer' },
  text('database.sslrootcert', null, 'A PEM file with the trusted CAs.'),
  text('database.sslcert', null, "A PEM file with the client's certificate."),
  text('database.sslkey', null, "A PEM file with the client's private key."),
  secret('database.sslpassword', null, "The password of the client's private key."),
  required('topic.prefix', 'The first part of every topic name, and the name of the offset.', TOPIC_CHARACTERS),
  text('topic.delimiter', '.', 'Separates the parts of a topic name.', TOPIC_CHARACTERS),
  text('topic.heartbeat.prefix', '__debezium-heartbeat', 'The first part of the heartbeat topic.', TOPIC_CHARACTERS),
  text('topic.heartbeat.name', null, 'The whole name of the heartbeat topic.', TOPIC_CHARACTERS),
  text('topic.transaction', 'transaction', 'The last part of the transaction topic.', TOPIC_CHARACTERS),
  text('topic.transaction.name', null, 'The whole name of the transaction topic.', TOPIC_CHARACTERS),
  text(
    'plugin.name',
    'pgoutput',
    "Any of Debezium's logical decoding plugins. kts always uses pgoutput.",
    matches(
      /^(?:pgoutput|decoderbufs|wal2json(?:_rds)?(?:_streaming)?)$/i,
      'kts decodes only pgoutput; set plugin.name=pgoutput, with a new slot.name',
    ),
  ),
  text(
    'slot.name',
    'debezium',
    'The replication slot.',
    matches(/^[a-z\d_]{1,63}$/, 'use up to 63 lower-case letters, digits and underscores'),
  ),
  flag('slot.failover', 'false', 'Whether a new slot is synchronized to standbys, from PostgreSQL 17 on.'),
  text(
    'publication.name',
    'dbz_publication',
    'The publication.',
    matches(/^[a-z_][a-z\d_$]{0,62}$/i, 'use up to 63 letters, digits and underscores'),
  ),
  choiceKey('publication.autocreate.mode', ['all_tables', 'filtered', 'no_tables', 'disabled'], 'What to publish.'),
  flag('publish.via.partition.root', 'false', "Whether a new publication uses a partitioned table's own name."),
  choiceKey(
    'snapshot.mode',
    ['initial', 'initial_only', 'no_data', 'never', 'always', 'when_needed', 'exported'],
    'When to read the existing rows.',
  ),
  text('snapshot.include.collection.list', null, 'Regexes for the tables in the snapshot.', parses(namePatterns)),
  text('snapshot.select.statement.overrides', null, 'The tables whose snapshot has a query of its own.'),
  text(
    'snapshot.locking.mode',
    'none',
    'With shared, a snapshot blocks schema changes of all its tables until it ends.',
  ),
  int('snapshot.lock.timeout.ms', '10000', 'How long a snapshot waits for a table that is locked.', atLeast(0)),
  choiceKey(
    'offset.mismatch.strategy',
    ['no_validation', 'trust_offset', 'trust_slot', 'trust_greater_lsn'],
    'With trust_slot or trust_greater_lsn, a slot beyond the stored offset is not an error.',
  ),
  ...filter('schema', 'schemas'),
  ...filter('table', 'tables, as SCHEMA.TABLE,'),
  ...filter('column', 'columns, as SCHEMA.TABLE.COLUMN,'),
  ...filter('message.prefix', 'prefixes of logical decoding messages'),
  text('message.key.columns', null, 'Key columns, as TABLE:COLUMN,COLUMN;TABLE:COLUMN.', parses(keyColumnPatterns)),
  { ...choiceKey('skipped.operations', ['t', 'c', 'u', 'd', 'none'], 'The operations to leave out.'), type: 'list' },
  flag('skip.messages.without.change', 'false', 'Whether to leave out updates that change no included column.'),
  flag('tombstones.on.delete', 'true', 'Whether a tombstone follows each delete.'),
  flag('provide.transaction.metadata', 'false', 'Whether to write transaction boundaries and positions.'),
  flag('extended.headers.enabled', 'true', 'Whether records have the __debezium.context headers.'),
  int('heartbeat.interval.ms', '0', 'The interval of heartbeat records, or 0 for none.', atLeast(0)),
  text('heartbeat.action.query', null, 'A statement to run with each heartbeat.'),
  int('status.update.interval.ms', '10000', 'The longest time between two status updates to the server.', atLeast(1)),
  choiceKey('decimal.handling.mode', ['precise', 'double', 'string'], 'The representation of numeric and money.'),
  choiceKey(
    'time.precision.mode',
    ['adaptive', 'adaptive_time_microseconds', 'connect', 'isostring', 'microseconds', 'nanoseconds'],
    'The representation of date, time and timestamp.',
  ),
  choiceKey('interval.handling.mode', ['numeric', 'string'], 'The representation of interval.'),
  choiceKey('hstore.handling.mode', ['json', 'map'], 'The representation of hstore.'),
  choiceKey('binary.handling.mode', ['bytes', 'base64', 'base64-url-safe', 'hex'], 'The representation of bytea.'),
  int('money.fraction.digits', '2', 'The scale of money.', matches(/^\d$/, 'the scale must be between 0 and 9')),
  flag('include.unknown.datatypes', 'false', 'Whether columns of other types are written as the bytes of their text.'),
  text('unavailable.value.placeholder', '__debezium_unavailable_value', 'Replaces an unchanged TOAST value.'),
  choiceKey(
    'event.converting.failure.handling.mode',
    ['warn', 'fail', 'skip'],
    'Handles values that do not fit a type.',
  ),
  choiceKey('schema.name.adjustment.mode', NAME_ADJUSTMENTS, 'Makes schema names valid for Avro.'),
  choiceKey('field.name.adjustment.mode', NAME_ADJUSTMENTS, 'Makes field names valid for Avro.'),
]);
