/** The shims for cmd.exe. The `wine` platform check runs them. */
import { expect, it } from 'vitest';
import { shimFiles } from '../../../src/cli/shim-files.ts';
import { batchFiles } from '../../../src/commands/shims/batch-files.ts';
import { efakScripts } from '../../../src/commands/shims/efak-scripts.ts';
import { zookeeperScripts } from '../../../src/commands/shims/zookeeper-scripts.ts';

const PATHS = { node: 'C:\\Program Files\\node.exe', args: ['C:\\100%\\kts.js'], java: 'java', env: {} };
const TOOLS = ['topics', 'server-start', 'leader-election'];
const files = new Map(batchFiles(TOOLS, PATHS).map(({ name, text }) => [name, text]));

it('writes a .cmd and a .bat file for every shell script', () => {
  const { scripts, nodes } = zookeeperScripts(PATHS);
  const shims = shimFiles(TOOLS, PATHS, { scripts: new Map([...scripts, ...efakScripts(PATHS)]), nodes });
  const names = shims.map(({ name }) => name).filter((name) => !name.endsWith('.sh'));
  expect([...files.keys()].sort()).toEqual(names.flatMap((name) => [`${name}.bat`, `${name}.cmd`]).sort());
});

it("defaults KE_HOME to the parent of the script's directory", () => {
  expect(files.get('ke.cmd')?.split('\r\n').slice(-3)).toEqual([
    'if not defined KE_HOME set "KE_HOME=%~dp0.."',
    '"C:\\Program Files\\node.exe" "C:\\100%%\\kts.js" efak -- %*',
    '',
  ]);
});
