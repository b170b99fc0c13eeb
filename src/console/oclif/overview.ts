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
      ['server-start [FILE]', 'start a broker; kts server-stop stops it'],
      ['cluster start|status|stop', 'run several nodes; kts storage formats their data'],
    ],
  },
  {
    title: 'Topics and records',
    lines: [
      ['topics --create orders', 'create a topic; also --list, --describe, --delete'],
      ['console-producer orders', 'send lines from stdin; kts console-consumer reads them'],
      ['tail -f orders', 'follow new records; kts grep and kts sql search them'],
      ['copy orders backup', 'copy a topic; kts export and kts import use files'],
    ],
  },
  {
    title: 'Operate a cluster',
    lines: [
      ['consumer-groups --list', 'manage consumer groups; kts lag shows their lag'],
      ['configs --describe orders', 'show or change configs; kts acls manages permissions'],
      ['top', 'watch topics, groups and brokers live'],
      ['ui', 'run the web dashboard'],
      ['profile set NAME …', "save a cluster's address and credentials"],
    ],
  },
];

/** Introduces the list of the remaining commands. */
export const MORE = "Commands take the same options as Kafka's scripts; see kts COMMAND --help. Others:";

export const CLOSING = 'Exit codes: 0 ok, 1 failed, 2 usage, 3 not found, 4 rejected, 5 unreachable, 6 partial.';
