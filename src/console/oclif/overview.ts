/** The overview page of help: common tasks and their commands. It fits an 80x24 terminal. */

export interface OverviewGroup {
  readonly title: string;
  /** Pairs of the arguments after `kts` and a description. */
  readonly lines: readonly (readonly [string, string])[];
}

export const OVERVIEW: readonly OverviewGroup[] = [
  {
    title: 'Run a broker',
    lines: [
      ['server-start [FILE]', 'start a broker; also kts server-stop, kts ready'],
      ['cluster start|status|stop', 'several nodes; kts schema-registry, kts chaos'],
    ],
  },
  {
    title: 'Topics and records',
    lines: [
      ['topics --create orders', 'create, --list or --describe; also kts generate'],
      ['console-producer orders', 'send stdin; kts console-consumer, kts connect'],
      ['tail -f orders', 'follow records; search with kts grep, kts sql'],
      ['copy orders orders-2', 'also kts mirror, kts backup, kts restore'],
    ],
  },
  {
    title: 'Operate a cluster',
    lines: [
      ['consumer-groups --list', 'manage consumer groups; kts lag, kts connectors'],
      ['configs --describe orders', 'configs; also kts acls, kts apply, kts balance'],
      ['ui', 'run the dashboard; also kts ui-access, kts top'],
      ['profile set NAME …', "save a cluster's address; also kts completion"],
    ],
  },
];

/** Introduces the list of the remaining commands. */
export const MORE = "Commands take the options of Kafka's scripts; see kts COMMAND --help. Others:";

export const CLOSING = 'Exit: 0 ok, 1 failed, 2 usage, 3 not found, 4 rejected, 5 unreachable, 6 partial';
