/** Generates EFAK's start script, under its own name and under the name that tutorials give it. */
import { FOLDER, ktsCommand, type ShimPaths, scriptHead } from '../../cli/shim-files.ts';

/** Without KE_HOME, the configuration is in `../conf` relative to the script. */
export function efakScripts(paths: ShimPaths): [name: string, text: string][] {
  const text = `${scriptHead(paths)}${FOLDER}: "\${KE_HOME:=$here/..}"
export KE_HOME
exec ${ktsCommand(paths)} efak -- "$@"
`;
  return [
    ['ke', text],
    ['efak-server', text],
  ];
}
