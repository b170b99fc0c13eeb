/** Recorded runs that come out differently, or are not played among the others, each with its reason. */

/** By run, or by file and run. */
export const ELSEWHERE: Readonly<Record<string, string>> = {
  'daemon-flag': "the script around Kafka's class takes it, and so do we: test/commands/shims/command.test.ts",
  'topics-closed-pipe': 'ends quietly with 141, as the shell has it: test/bin/closed-pipes.test.ts',
  'acls-remove-tty': 'the question, and what an answer does: test/commands/acls/acls.test.ts',
  'acls-remove-tty-yes': 'the question, and what an answer does: test/commands/acls/acls.test.ts',
  'throughput-0': 'sends nothing until it is stopped: test/commands/perf-tools.test.ts',
  'consumer-closed-pipe': 'ends quietly with 141, as the shell has it: test/bin/closed-pipes.test.ts',
};

/** Played, and bound to differ: one that does not any more has to leave this list. */
export const DIFFERENT: Readonly<Record<string, string>> = {
  'legacy-zookeeper': "Kafka's line, and a hint behind it: the whole command to type today",
  'legacy-authorizer-properties': "Kafka's line, and a hint behind it: the whole command to type today",
  'legacy-broker-list': 'still works, with one hint on stderr',
  'legacy-new-consumer': 'still works, with one hint on stderr',
  'offsets-formatter': 'fewer commits: what is committed already is not committed again',
  'group-metadata-formatter': 'whose groups these are is a matter of the run; the form is the same',
  'reset-from-file-bad': 'a line that is none is called so; as in Kafka on stdout, with 0',
  'storage unknown-command': 'one line, not wrapped, no guess',
  'storage format-standalone-and-initial': 'one line, not wrapped at 80 columns',
  'server-start no-args': 'usage in our own words',
  'server-start help': 'usage in our own words',
  'server-start option-first': 'the file may stand behind the options',
  'server-start cluster-ids-differ': 'which of two directories is called wrong is a matter of their order',
  'server-start port-in-use': 'one error that names the address, instead of three of which the last does not',
  'configs describe-broker-all':
    "every broker has its own file's values: test/commands/configs/command.test.ts compares the rest",
  'metadata-quorum missing-bootstrap': 'one line, not wrapped at 80 columns',
  'metadata-quorum both-bootstraps': 'one line, not wrapped at 80 columns',
  'metadata-quorum unknown-command': 'one line, not wrapped at 80 columns',
  'metadata-quorum remove-controller-without-id': 'one line, not wrapped at 80 columns',
  'delete-records topic-missing': 'said at once and by its name, not as a timeout after a minute',
  'delete-records partition-missing': 'said at once and by its name, not as a timeout after a minute',
  'transactions unknown-command': 'one line, not wrapped at 80 columns',
  'transactions describe-producers-missing-topic': 'said at once and by its name, not as a timeout after a minute',
  'metadata-shell-ls': 'only reads, so that the node may run meanwhile',
  'metadata-shell-topics': 'only reads, so that the node may run meanwhile',
  'delete-records mixed': 'said at once and by its name, not as a timeout after a minute',
  'producer-perf-test print-metrics': "prints the counters that the client of kts has, under Kafka's names",
  'consumer-perf-test print-metrics': "prints the counters that the client of kts has, under Kafka's names",
  'unreachable producer-perf-test': 'gives up after ten seconds with 1, where Kafka waits for a minute and ends with 0',
  'unreachable console-consumer':
    'gives up after ten seconds with 1, where Kafka goes on in silence until it is stopped',
};

/** Bound to differ while the broker is kts, and to be as recorded where it is Apache Kafka. */
export const DIFFERENT_BY_BROKER: Readonly<Record<string, string>> = {
  'dump-log decoder-unknown': "has the line that names the class, which stands within Kafka's stack trace",
};

/** Played, and now so, now so. */
export const EITHER: Readonly<Record<string, string>> = {
  'producer-perf-test reporting': 'how many lines come depends on how quickly the first record was sent',
  'consumer-perf-test detailed': 'how many lines come depends on how long the group takes',
  'describe-timeout-1ms': 'answered within the millisecond, or in the same words',
};
