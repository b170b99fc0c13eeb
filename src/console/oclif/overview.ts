/** The overview page of help: common tasks and their commands. It fits a terminal with 24 lines. */

export interface OverviewGroup {
  readonly title: string;
  /** Pairs of the arguments after `kts` and a description. */
  readonly lines: readonly (readonly [string, string])[];
}

export const OVERVIEW: readonly OverviewGroup[] = [
  {
    title: 'Run a broker',
    lines: [
      ['server-start [server.properties]', 'also kts ready, kts server-stop'],
      ['storage format|info|random-uuid …', 'make directories ready; also kts dump-log'],
      ['cluster start|status|stop', 'several nodes here; init h1 h2 h3: on hosts'],
    ],
  },
  {
    title: 'Topics, records, groups',
    lines: [
      ['topics --create orders --partitions 3', 'also --list, --describe, --alter, --delete'],
      ['console-producer orders < FILE', 'also kts get-offsets, kts delete-records'],
      ["tail -f 'orders-*'", 'also kts grep, kts console-consumer'],
      ['copy orders orders-copy', 'also kts export, kts import'],
      ['consumer-groups --describe [billing]', 'also kts lag --watch, kts top'],
    ],
  },
  {
    title: 'The cluster at work',
    lines: [
      ['configs --describe --topic orders', 'also --alter; kts acls: who may do what'],
      ['reassign-partitions --generate orders', 'then --execute, --verify; --list, --cancel'],
      ['profile set test --topic orders', 'clusters by name; kts completion, kts shims'],
    ],
  },
];

/** Introduces the list of the remaining commands. */
export const MORE = "Each takes the options of Kafka's tool; kts COMMAND --help lists them. More of them:";

export const CLOSING = 'Exit codes: 0 fine, 1 failed, 2 usage, 3 not found, 4 refused, 5 unreachable, 6 partly.';
