/** The live view as a process on a pseudo-terminal, which it must leave as it found it. */
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { installPlugin, write } from '../../cli/plugins/installed-plugins.ts';
import { freePort } from '../../support/free-port.ts';
import { KTS_VARIABLES } from '../../support/kts-source.ts';
import { hasPseudoTerminal, PseudoTerminal } from '../../support/pseudo-terminal.ts';
import { type Shop, startShop } from './support/shop.ts';

const KTS = `"${process.execPath}" "${fileURLToPath(new URL('../../../bin/kts.js', import.meta.url))}"`;
/** Prints the exit code of the previous command, and whether the terminal echoes and reads lines. */
const REPORT = `echo "exit $? $(stty -a | grep -oE -- '-?(icanon|echo) ' | tr -d '\\n')"`;
let shop: Shop;

beforeAll(async () => {
  shop = await startShop();
});

afterAll(() => shop[Symbol.asyncDispose]());

const open = (command: string, env: NodeJS.ProcessEnv = shop.env) =>
  new PseudoTerminal(command, { env: { ...env, ...KTS_VARIABLES } });

async function expectRestored({ screen }: PseudoTerminal, exitCode: number): Promise<void> {
  await screen.until(() => /exit \d+ .*\r\n/.test(screen.printed));
  expect(screen.printed).toContain(`exit ${exitCode} icanon echo`);
  expect(screen).toMatchObject({ isAlternate: false, isCursorHidden: false, marksPastes: false, unexpected: [] });
}

// Only util-linux's `script` provides the terminal.
describe.skipIf(!hasPseudoTerminal)('on a pseudo-terminal', () => {
  it("reads a stuck group's record, follows a resize, and quits", async () => {
    await using terminal = open(`${KTS} top; ${REPORT}`);
    const { screen } = terminal;
    await screen.until(/> billing/);
    terminal.type('\r\r');
    await screen.until(/王小明 🎉/);
    expect(screen.lines.join('')).toContain('\u001b[1m');
    terminal.resize(120, 40);
    await screen.until(/^.{111}\d\d:\d\d:\d\d(\n.*){39}$/);
    terminal.type('q');
    await expectRestored(terminal, 0);
  });

  it('uses no colour with NO_COLOR, and marks the selected row', async () => {
    await using terminal = open(`${KTS} top`, { ...shop.env, NO_COLOR: '1' });
    await terminal.screen.until(/> billing.*BROKER/s);
    expect(terminal.screen.lines.join('')).not.toContain('\u001b');
  });

  it.each([
    ['SIGTERM', 'process.kill(process.pid, "SIGTERM")', 143],
    ['a crash', 'throw new TypeError("a bug")', 1],
  ])('restores the terminal after %s', async (_, code, exitCode) => {
    const preload = shop.file('preload.cjs', `process.on('SIGWINCH', () => { ${code}; });`);
    await using terminal = open(`NODE_OPTIONS='--require ${preload}' ${KTS} top; ${REPORT}`);
    await terminal.screen.until(/BROKER/);
    expect(terminal.screen.marksPastes).toBe(true);
    terminal.resize(81, 24);
    await expectRestored(terminal, exitCode);
  });

  it('returns to the shell after Ctrl-Z, and continues with fg', async () => {
    await using terminal = open(`set -m; ${KTS} top; ${REPORT}; read; fg`);
    await terminal.screen.until(/BROKER/);
    terminal.type('\u001a');
    await expectRestored(terminal, 148);
    terminal.type('\n');
    await terminal.screen.until(/BROKER/);
    terminal.type('q');
    expect(await terminal.exited).toBe(0);
  });

  it('lends the terminal to the editor', async () => {
    const editor = shop.file('editor.sh', 'printf "value? "; read value; echo "$value" >> "$1"');
    await using terminal = open(`${KTS} top payments`, { ...shop.env, EDITOR: `sh ${editor}` });
    const { screen } = terminal;
    await screen.until(/^4 records/m);
    terminal.type('n');
    await screen.until(() => screen.printed.endsWith('value? '));
    terminal.type('typed by hand\n');
    expect(await screen.until(/to confirm: /)).toContain('typed by hand');
  });

  it("runs a plugin's policy before a change", async () => {
    const KTS_PLUGIN_DIR = `${shop.env.XDG_CONFIG_HOME}/plugins`;
    const policy =
      "module.exports = function ({ argv }) { if (argv.includes('--delete')) this.error('topics must stay'); };";
    write(`${KTS_PLUGIN_DIR}/package.json`, { dependencies: { policy: '1' } });
    installPlugin(KTS_PLUGIN_DIR, 'policy', { hooks: { prerun: './hook.js' } }, { 'hook.js': policy });
    await using terminal = open(`${KTS} top payments`, { ...shop.env, KTS_PLUGIN_DIR });
    await terminal.screen.until(/ records, newest/);
    terminal.type('D');
    expect(await terminal.screen.until(/Not done/)).toContain('topics must stay');
  });

  it('marks the figures as old while the cluster is down, and recovers', async () => {
    const port = await freePort();
    const dataDirectory = `${shop.env.XDG_CONFIG_HOME}/data`;
    const first = await startBroker({ port, dataDirectory });
    await using terminal = open(`${KTS} top -d 0.2`, { KTS_BOOTSTRAP_SERVER: first.bootstrapServers });
    await terminal.screen.until(/controller/);
    await first.stop();
    await terminal.screen.until(/OLD, as of \d\d:\d\d:\d\d/);
    await using _second = await startBroker({ port, dataDirectory });
    expect(await terminal.screen.until(/^(?!.*OLD).*controller/s)).not.toContain('not responding');
  });
});
