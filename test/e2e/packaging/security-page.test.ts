/** Every command of docs/guides/security.md, typed in the order given against the node that the page describes. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { afterAll, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { commandsOf, pageText, Shell } from './support/typed-pages.ts';

const PAGE = pageText('docs/guides/security.md');
const START = 'kts server-start -daemon server.properties';
/** What alice may not do, as the page says. */
const REFUSED =
  'kts console-consumer orders --from-beginning --max-messages 1 --command-config tls/alice/client.properties';
const REFUSED_EXIT = 4;

let shell: Shell | undefined;

afterAll(() => shell?.close());

it.skipIf(process.platform === 'win32')('SECURITY does what it says', { timeout: 300_000 }, async () => {
  const ports = ['9092', '9093', '9094'];
  const free = await Promise.all(ports.map(() => freePort()));
  const moved = (text: string) => ports.reduce((done, port, i) => done.replaceAll(`:${port}`, `:${free[i]}`), text);
  const [first, more, bob] = [...PAGE.matchAll(/^```properties\n([\s\S]*?)^```/gm)].map(([, code = '']) => moved(code));
  shell = new Shell({ KTS_BOOTSTRAP_SERVER: '' });
  // Of two lines with the same key the later one counts. Nothing in the page needs groups to wait for more members.
  fs.writeFileSync(path.join(shell.folder, 'server.properties'), `${first}${more}group.initial.rebalance.delay.ms=0\n`);
  fs.writeFileSync(path.join(shell.folder, 'bob.properties'), bob ?? '');

  const commands = commandsOf(PAGE);
  // Its folder is among the words of the node, so that the shell ends it.
  const typed = await shell.type(
    commands.map((command) => moved(command === START ? `${START.replace(/server\.p/, '"$PWD"/server.p')}` : command)),
  );
  const exits = typed.map(({ exitCode }, i) => [commands[i], exitCode]);
  expect(exits, shell.stderr).toEqual(commands.map((command) => [command, command === REFUSED ? REFUSED_EXIT : 0]));
  expect(typed.find(({ command }) => command.includes('--group billing --from'))?.stdout).toBe('paid\n');
  const [created] = typed.filter(({ command }) => command.includes('delegation-tokens --create'));
  expect(created?.stdout).toContain('User:bob');
  const all = `${shell.stderr}${typed.map(({ stdout }) => stdout).join('')}`;
  const secrets = fs
    .readFileSync(path.join(shell.folder, 'tls/admin/client.properties'), 'utf8')
    .match(/(?<=password=).+/g);
  expect([...(secrets ?? []), 'bobs-secret'].filter((secret) => all.includes(secret))).toEqual([]);
});
