/** Generates the ZooKeeper-era scripts: zkServer.sh, zkCli.sh and zookeeper-*.sh. */
import { ENSEMBLE_CLASS } from '../../addons/zookeeper/ensemble-processes.ts';
import { FOLDER, ktsCommand, nodeScript, type OtherScripts, type ShimPaths, scriptHead } from '../../cli/shim-files.ts';

const SERVER_START = 'zookeeper-server-start';

export function zookeeperScripts(paths: ShimPaths): OtherScripts {
  const head = scriptHead(paths);
  const kts = ktsCommand(paths);
  const shell = `${head}exec ${kts} zk-cli -- "$@"\n`;
  return {
    scripts: new Map([
      [SERVER_START, nodeScript(paths, { className: ENSEMBLE_CLASS, tool: SERVER_START })],
      ['zookeeper-server-stop', `${head}exec ${kts} zookeeper-server-stop "$@"\n`],
      ['zkServer', zkServer(paths)],
      ['zkCli', shell],
      ['zookeeper-shell', shell],
    ]),
    nodes: new Map([[ENSEMBLE_CLASS, SERVER_START]]),
  };
}

/**
 * As in zkEnv.sh, the configuration is in `../conf` relative to the script, unless `--config` or ZOOCFGDIR names
 * another directory. Kafka's bin has no zkServer.sh in a real installation, so a script without a configuration uses that
 * of the zkServer.sh which it shadows on the PATH.
 */
function zkServer(paths: ShimPaths): string {
  return `${scriptHead(paths)}${FOLDER}if [ "$1" = --config ] && [ $# -gt 1 ]; then
  ZOOCFGDIR=$2
  shift 2
fi
if [ -z "$ZOOCFGDIR" ] && [ ! -f "$here/../conf/\${2:-\${ZOOCFG:-zoo.cfg}}" ]; then
  rest=$PATH: shadows=
  while [ -n "$rest" ] && [ -z "$ZOOCFGDIR" ]; do
    bin=\${rest%%:*} rest=\${rest#*:}
    if [ "$bin/zkServer.sh" -ef "$here/zkServer.sh" ]; then shadows=1; fi
    if [ -n "$shadows" ] && [ -f "$bin/zkServer.sh" ] && [ -f "$bin/../conf/\${2:-\${ZOOCFG:-zoo.cfg}}" ]; then
      ZOOCFGDIR=$bin/../conf
    fi
  done
fi
: "\${LOG_DIR:=\${ZOO_LOG_DIR:-$here/../logs}}"
: "\${ZOOCFGDIR:=$here/../conf}"
export LOG_DIR ZOOCFGDIR
if [ "$1" = start-foreground ]; then
  file=\${2:-\${ZOOCFG:-zoo.cfg}}
  [ -f "$file" ] || file=$ZOOCFGDIR/$file
  exec "$here/zookeeper-server-start.sh" "$file"
fi
exec ${ktsCommand(paths)} zk-server -- "$@"
`;
}
