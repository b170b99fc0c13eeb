/** Recorded runs whose result differs, or that are tested elsewhere, each with the reason. */

/** Runs that are not replayed here. The keys of all these tables are `RUN` or `FILE RUN`. */
export const ELSEWHERE: Readonly<Record<string, string>> = {
  'daemon-flag': "handled by Kafka's shell script, and by the shim: test/commands/shims/command.long.test.ts",
  'topics-closed-pipe': 'exits silently with 141, as the shell reports SIGPIPE: test/bin/closed-pipes.long.test.ts',
  'acls-remove-tty': 'the prompt and its replies: test/commands/acls/acls.test.ts',
  'acls-remove-tty-yes': 'the prompt and its replies: test/commands/acls/acls.test.ts',
  'throughput-0': 'sends nothing until it is stopped: test/commands/perf-tools.long.test.ts',
  'consumer-closed-pipe': 'exits silently with 141, as the shell reports SIGPIPE: test/bin/closed-pipes.long.test.ts',
};

/** Runs that must differ. A run that no longer differs has to be removed from this list. */
export const DIFFERENT: Readonly<Record<string, string>> = {
  'legacy-zookeeper': "Kafka's message, followed by the equivalent current command",
  'legacy-authorizer-properties': "Kafka's message, followed by the equivalent current command",
  'legacy-formatter-class': "Kafka's message, followed by the current class",
  'legacy-broker-list': 'still works, with one hint on stderr',
  'legacy-new-consumer': 'still works, with one hint on stderr',
  'offsets-formatter': 'fewer commits: an unchanged offset is not committed again',
  'group-metadata-formatter': 'the groups depend on the run; the format is the same',
  'reset-from-file-bad': 'names the invalid line; on stdout and with exit code 0, as in Kafka',
  'storage unknown-command': 'one line, not wrapped, without a suggestion',
  'storage format-standalone-and-initial': 'one line, not wrapped at 80 columns',
  'server-start no-args': 'the usage text differs',
  'server-start help': 'the usage text differs',
  'server-start option-first': 'the file may follow the options',
  'server-start cluster-ids-differ': 'which of the two directories is reported depends on their order',
  'server-start port-in-use': 'one error that names the address, instead of three errors whose last one omits it',
  'configs describe-broker-all':
    'values from the properties file differ: test/commands/configs/command.test.ts compares the rest',
  'metadata-quorum missing-bootstrap': 'one line, not wrapped at 80 columns',
  'metadata-quorum both-bootstraps': 'one line, not wrapped at 80 columns',
  'metadata-quorum unknown-command': 'one line, not wrapped at 80 columns',
  'metadata-quorum remove-controller-without-id': 'one line, not wrapped at 80 columns',
  'delete-records topic-missing': 'reported immediately and by name, instead of as a timeout after a minute',
  'delete-records partition-missing': 'reported immediately and by name, instead of as a timeout after a minute',
  'transactions unknown-command': 'one line, not wrapped at 80 columns',
  'transactions describe-producers-missing-topic':
    'reported immediately and by name, instead of as a timeout after a minute',
  'metadata-shell-ls': 'takes no lock, so the node can keep running',
  'metadata-shell-topics': 'takes no lock, so the node can keep running',
  'delete-records mixed': 'reported immediately and by name, instead of as a timeout after a minute',
  'producer-perf-test print-metrics': "prints only the counters of the kts client, under Kafka's names",
  'consumer-perf-test print-metrics': "prints only the counters of the kts client, under Kafka's names",
  'unreachable producer-perf-test':
    'gives up after ten seconds with 1, where Kafka waits for a minute and exits with 0',
  'unreachable console-consumer': 'gives up after ten seconds with 1, where Kafka retries silently until it is stopped',
};

/** Runs that must differ against a kts broker, but match against Apache Kafka. */
export const DIFFERENT_BY_BROKER: Readonly<Record<string, string>> = {
  'dump-log decoder-unknown': 'prints the line that names the class, which Kafka prints inside a stack trace',
};

/** Runs that are replayed, but whose result depends on timing. */
export const TIMING_DEPENDENT: Readonly<Record<string, string>> = {
  'producer-perf-test reporting': 'the number of lines depends on how quickly the first record was sent',
  'consumer-perf-test detailed': 'the number of lines depends on how long the group takes',
  'describe-timeout-1ms': 'succeeds within the millisecond, or fails with the same message',
};
