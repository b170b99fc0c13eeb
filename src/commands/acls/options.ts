/** `acls`: the options of kafka-acls.sh. */
import {
  BROKERS,
  CONTROLLERS,
  DRY_RUN,
  flag,
  HELP,
  maybe,
  OUTPUT,
  tool,
  VERSION,
  value,
  WATCH,
} from '../../cli/options/table.ts';

export const aclsTable = tool({
  name: 'acls',
  parser: 'joptsimple',
  summary: 'list, add and remove access control rules (ACLs)',
  word: { name: 'TOPIC', help: 'same as --topic', notWith: ['topic'] },
  options: [
    flag('--list', 'list the rules of the given resources, or all rules'),
    flag('--add', 'add rules'),
    flag('--remove', 'remove rules, after confirmation'),
    flag('--force', 'remove without confirmation'),
    value('--allow-principal', 'TYPE:NAME', 'principal to allow, such as User:alice; User:* matches all users', {
      many: true,
    }),
    value('--allow-host', 'HOST', 'IP address or range to allow (default: all)', { many: true }),
    value('--deny-principal', 'TYPE:NAME', 'principal to deny; a deny rule overrides any allow rule', { many: true }),
    value('--deny-host', 'HOST', 'IP address or range to deny (default: all)', { many: true }),
    maybe('--principal', 'TYPE:NAME', 'list only the rules of this principal', { many: true }),
    value('--operation', 'NAME', 'Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs …', {
      default: 'All',
      many: true,
    }),
    flag('--producer', 'producer permissions: Write, Describe and Create on the topic'),
    flag('--consumer', 'consumer permissions: Read and Describe on the topic, Read on the group'),
    flag('--idempotent', 'with --producer: IdempotentWrite on the cluster'),
    value('--topic', 'NAME', 'a topic; * matches all', { many: true }),
    value('--group', 'GROUP', 'a consumer group; * matches all', { many: true }),
    flag('--cluster', 'the cluster itself'),
    value('--transactional-id', 'ID', 'a transactional id; * matches all', { many: true }),
    value('--delegation-token', 'ID', 'a delegation token; * matches all', { many: true }),
    value('--user-principal', 'TYPE:NAME', 'a user whose delegation tokens others may create or describe', {
      many: true,
    }),
    value(
      '--resource-pattern-type',
      'TYPE',
      'literal or prefixed; with --list and --remove also any, or match for all patterns that apply to the name',
      { default: 'LITERAL' },
    ),
    OUTPUT,
    WATCH,
    DRY_RUN,
    BROKERS,
    CONTROLLERS,
    maybe('--command-config', 'FILE', 'a client properties file', { type: 'file' }),
    HELP,
    VERSION,
  ],
  examples: [
    { what: 'list all rules', line: 'kts acls --list' },
    {
      what: 'allow alice to produce to a topic',
      line: 'kts acls --add --allow-principal User:alice --producer --topic orders',
    },
    {
      what: 'allow bob to consume from a topic',
      line: 'kts acls --add --allow-principal User:bob --consumer --topic orders --group billing',
    },
    {
      what: 'revoke that permission',
      line: 'kts acls --remove --allow-principal User:bob --consumer --topic orders --group billing',
    },
  ],
});
