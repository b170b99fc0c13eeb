/**
 * Records the shape of machine-readable output: each JSON path with its type, and each CSV column with its position. It
 * is recorded once per release; later versions may add to it.
 */
import type { ToolOptions, ToolRun } from '../../../support/run-tool.ts';

/** Run in order against a fresh broker. */
const LINES = [
  'topics --create orders --partitions 2 --config retention.ms=60000 --output json',
  'topics --create orders --output json',
  'topics --list --output json',
  'topics --list --output csv',
  'topics --describe orders --output json',
  'topics --describe orders --output csv',
  'topics --alter orders --partitions 3 --output json',
  'topics --delete orders --dry-run --output json',
  'topics --describe nope --output json',
  'console-producer orders --reader-property parse.key=true --reader-property key.separator=:',
  'console-consumer orders --to now --output json',
  'console-consumer orders --to now --output csv',
  'console-consumer orders --group readers --from-beginning --max-messages 2',
  'consumer-groups --list --output json',
  'consumer-groups --list --output csv',
  'consumer-groups --describe readers --output json',
  'consumer-groups --describe readers --output csv',
  'consumer-groups --describe --members --group readers --output json',
  'consumer-groups --describe --state --group readers --output json',
  'consumer-groups --reset-offsets --group readers --topic orders --to-earliest --output json',
  'consumer-groups --delete-offsets --group readers --topic orders --output json',
  'consumer-groups --delete --group readers --output json',
  'consumer-groups --delete --group readers --output json',
  'configs --describe orders --output json',
  'configs --describe orders --output csv',
  'configs --describe orders --all --output json',
  'configs --alter orders --add-config retention.ms=70000 --output json',
  'configs --alter orders --add-config nope=1 --output json',
  'reassign-partitions --generate orders --broker-list 1 --output json',
  'reassign-partitions --list --output json',
  'leader-election --all-topic-partitions --output json',
  'cluster cluster-id --output json',
  'cluster list-endpoints --output json',
  'storage random-uuid --output json',
  'storage version-mapping --output json',
  'storage feature-dependencies --feature transaction.version=2 --output json',
  'topics --delete orders --output json',
  'topics --create payments --partitions 2 --output json',
  'console-producer payments --reader-property parse.key=true --reader-property key.separator=:',
  'console-consumer payments --group billing --from-beginning --max-messages 2',
  'lag --output json',
  'lag --output csv',
  'lag billing --output json',
  'lag billing --output csv',
  'groups --output json',
  'groups --output csv',
  'get-offsets payments --output json',
  'get-offsets payments --output csv',
  'tail payments --output json',
  'tail payments --output csv',
  'grep 1 payments --output json',
  'grep 1 payments --output csv',
  'log-dirs --describe --output json',
  'log-dirs --describe --output csv',
  'features describe --output json',
  'features describe --output csv',
  'metadata-quorum describe --status --output json',
  'metadata-quorum describe --status --output csv',
  'metadata-quorum describe --replication --output json',
  'metadata-quorum describe --replication --output csv',
  'broker-api-versions --output json',
  'broker-api-versions --output csv',
  'transactions list --output json',
  'transactions list --output csv',
  'transactions describe-producers --topic payments --partition 0 --output json',
  'transactions describe-producers --topic payments --partition 0 --output csv',
  'share-groups --list --output json',
  'share-groups --list --output csv',
  'streams-groups --list --output json',
  'streams-groups --list --output csv',
  'client-metrics --list --output json',
  'client-metrics --list --output csv',
  'lag billing --max 0',
  'grep -q absent payments',
  'export payments',
  'copy payments payments-copy --output json',
  'ready --output json',
  'top --output json',
  'client-metrics --alter --name all --interval 1000',
  'client-metrics --describe --output json',
  // Lines are split at spaces, so the query has tabs.
  'sql select\t*\tfrom\tpayments --output json',
  'sql select\t*\tfrom\tpayments --output csv',
  'apply --export',
];

export type PrintedData = Readonly<Record<string, readonly string[]>>;

export async function printedData(
  run: (args: readonly string[], options: ToolOptions) => Promise<ToolRun>,
  bootstrapServers: string,
): Promise<PrintedData> {
  const printed: Record<string, readonly string[]> = {};
  for (const [index, line] of LINES.entries()) {
    const env = { KTS_BOOTSTRAP_SERVER: bootstrapServers };
    const { exitCode, stdout } = await run(line.split(' '), { env, stdin: 'a:1\nb:2\n' });
    printed[`${index + 1}. ${line}`] = [`exit ${exitCode}`, ...partsOf(line, stdout)];
  }
  return printed;
}

function partsOf(line: string, stdout: string): readonly string[] {
  if (line.endsWith('csv')) return (stdout.split('\n')[0] ?? '').split(',').map((name, at) => `column ${at}: ${name}`);
  if (!/^export|json$/.test(line) || stdout === '') return [];
  // Record commands print one JSON value per line.
  const text = /^(console-consumer|tail|grep|export) /.test(line)
    ? `[${stdout.trimEnd().split('\n').join(',')}]`
    : stdout;
  return [...new Set(pathsOf(JSON.parse(text)))].sort();
}

function pathsOf(value: unknown, at = '.'): readonly string[] {
  if (Array.isArray(value)) return [`${at}: array`, ...value.flatMap((item) => pathsOf(item, `${at}[]`))];
  if (typeof value !== 'object' || value === null) return [`${at}: ${value === null ? 'null' : typeof value}`];
  return Object.entries(value).flatMap(([key, item]) => pathsOf(item, `${at === '.' ? '' : at}.${key}`));
}
