/** The headings that group the options on help pages. */

type Groups = readonly (readonly [title: string, options: readonly string[]])[];

const BY_TOOL: Readonly<Record<string, Groups>> = {
  topics: [
    ['Actions', ['create', 'list', 'describe', 'alter', 'empty', 'delete', 'dry-run', 'force']],
    ['Topic selection', ['topic', 'topic-id', 'exclude-internal', 'if-exists', 'if-not-exists']],
    ['Topic settings', ['partitions', 'replication-factor', 'replica-assignment', 'config', 'delete-config']],
    [
      'Describe options',
      [
        'under-replicated-partitions',
        'unavailable-partitions',
        'under-min-isr-partitions',
        'at-min-isr-partitions',
        'topics-with-overrides',
        'partition-size-limit-per-response',
      ],
    ],
  ],
  'console-consumer': [
    [
      'Source',
      ['topic', 'include', 'partition', 'group', 'key', 'header', 'latest-per-key', 'grep', 'where', 'isolation-level'],
    ],
    ['Range', ['from-beginning', 'from', 'to', 'offset', 'max-messages', 'timeout-ms']],
    [
      'Record format',
      [
        'fields',
        'format',
        'pretty',
        'compact',
        'output',
        'json',
        'raw-csv',
        'formatter-property',
        'formatter-config',
        'formatter',
        'key-deserializer',
        'value-deserializer',
        'skip-message-on-error',
        'enable-systest-events',
      ],
    ],
  ],
  'console-producer': [
    [
      'Topic and input',
      [
        'topic',
        'partition',
        'key',
        'key-separator',
        'tombstone',
        'header',
        'delimiter',
        'whole',
        'reader-property',
        'reader-config',
        'line-reader',
      ],
    ],
    ['Delivery', ['compression-codec', 'request-required-acks', 'sync', 'batch-size', 'timeout', 'dry-run']],
    [
      'Timeouts and buffers',
      [
        'message-send-max-retries',
        'retry-backoff-ms',
        'request-timeout-ms',
        'max-block-ms',
        'max-memory-bytes',
        'metadata-expiry-ms',
        'socket-buffer-size',
      ],
    ],
  ],
  'reassign-partitions': [
    ['Actions', ['generate', 'execute', 'verify', 'cancel', 'list', 'dry-run']],
    ['Generate', ['topics-to-move-json-file', 'broker-list', 'disable-rack-aware']],
    ['Plan', ['reassignment-json-file', 'additional', 'disallow-replication-factor-change', 'timeout']],
    ['Throttles', ['throttle', 'replica-alter-log-dirs-throttle', 'preserve-throttles']],
  ],
  'consumer-groups': [
    ['Actions', ['list', 'describe', 'reset-offsets', 'delete', 'delete-offsets', 'validate-regex']],
    ['Group and topic selection', ['group', 'all-groups', 'topic', 'partition', 'all-topics', 'state', 'type']],
    ['Describe', ['offsets', 'members', 'verbose']],
    ['Deletion', ['older-than', 'force']],
    [
      'Offset reset',
      [
        'to-earliest',
        'to-latest',
        'to-current',
        'to-offset',
        'shift-by',
        'to-datetime',
        'by-duration',
        'from-file',
        'from-group',
        'if-committed',
        'dry-run',
        'execute',
        'wait',
        'export',
      ],
    ],
  ],
  configs: [
    ['Actions', ['describe', 'all', 'alter', 'add-config', 'add-config-file', 'delete-config', 'dry-run']],
    [
      'Entity',
      [
        'topic',
        'broker',
        'broker-defaults',
        'broker-logger',
        'group',
        'user',
        'user-defaults',
        'client',
        'client-defaults',
        'ip',
        'ip-defaults',
        'client-metrics',
        'entity-type',
        'entity-name',
        'entity-default',
      ],
    ],
  ],
  chaos: [
    ['Records', ['input', 'output', 'value', 'rate', 'aborted']],
    ['Result', ['guarantee', 'unordered', 'filters', 'report']],
    ['Schedule', ['seed', 'rounds', 'faults']],
    ['Program', ['instances', 'timeout', 'quiet']],
    ['Cluster', ['brokers', 'port', 'cluster-options']],
  ],
  acls: [
    ['Actions', ['list', 'add', 'remove', 'force', 'dry-run']],
    ['Principals and hosts', ['allow-principal', 'allow-host', 'deny-principal', 'deny-host', 'principal']],
    [
      'Resources',
      ['topic', 'group', 'cluster', 'transactional-id', 'delegation-token', 'user-principal', 'resource-pattern-type'],
    ],
    ['Operations', ['operation', 'producer', 'consumer', 'idempotent']],
  ],
};

const COMMON: Groups = [
  ['Output', ['output', 'json', 'fields', 'sort', 'raw-csv', 'watch']],
  [
    'Connection',
    ['bootstrap-server', 'bootstrap-controller', 'profile', 'via', 'command-config', 'command-property', 'timeout'],
  ],
  ['Help', ['debug', 'help', 'version']],
];

export const OLD_NAMES = 'Deprecated';
export const OTHERS = 'Options';

/** Returns the headings in page order. */
export function helpGroups(tool: string): readonly string[] {
  return [...(BY_TOOL[tool] ?? []).map(([title]) => title), OTHERS, ...COMMON.map(([title]) => title), OLD_NAMES];
}

export function helpGroupOf(tool: string, option: string, isOld: boolean): string {
  if (isOld) return OLD_NAMES;
  const groups = [...(BY_TOOL[tool] ?? []), ...(tool === 'ready' ? [] : COMMON)];
  return (
    groups.find(([, options]) => options.includes(option))?.[0] ??
    (option === 'help' || option === 'version' ? 'Help' : OTHERS)
  );
}
