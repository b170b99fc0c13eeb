import { describe, expect, it } from 'vitest';
import { inColumns, MetadataShell } from '../../../src/commands/metadata-shell/metadata-shell.ts';
import { fileNode, fixedDirectory } from '../../../src/commands/metadata-shell/node.ts';

const root = fixedDirectory({
  image: () =>
    fixedDirectory({
      empty: () => fixedDirectory({}),
      topics: () => fixedDirectory({ a: () => fileNode('A'), b: () => fileNode('B') }),
    }),
  local: () => fixedDirectory({ version: () => fileNode('1') }),
});

function shellOf(isInteractive = true, screenWidth?: number) {
  const lines: string[] = [];
  const shell = new MetadataShell(root, {
    isInteractive,
    screenWidth,
    print: (line) => lines.push(line),
    printError: (line) => lines.push(`! ${line}`),
  });
  const run = (line: string) => {
    lines.length = 0;
    return shell.type(line) === 'end' ? 'end' : [...lines];
  };
  return { shell, run };
}

describe('the metadata shell', () => {
  it.each([
    ['ls', ['image', 'local']],
    ['ls /image/topics/a /image', ['a', '', 'image:', 'empty', 'topics']],
    ['ls /image/* /nix', ['! ls: /nix: no such file or directory.', '', 'topics:', 'a', 'b']],
    ['cat /image/topics/* /image', ['A', 'B', '! cat: /image: Is a directory']],
    ['cat /nix', ['! cat: /nix: No such file or directory.']],
    ['tree /image', ['empty:', 'topics:', '  a:', '    A', '  b:', '    B']],
    ['find /image/topics', ['/image/topics', '/image/topics/a', '/image/topics/b']],
    ['find /local', ['/local', '/local/version']],
    ['man nix', ['! man: unknown command nix. Type help to get a list of commands.']],
    [
      'man ls',
      ['ls: list directories', '', 'usage: ls [targets [targets ...]]', '', expect.stringMatching(/^ {2}targets /)],
    ],
    ['cat', ['! too few arguments']],
    ['pwd x', ["! unrecognized arguments: 'x'"]],
    ['ls -l', ["! unrecognized arguments: '-l'"]],
    ['ls -- /local', ['version']],
    ['"ls" \'/local\'', ['version']],
    ['t /', ["! invalid choice: 't': did you mean 'tree'?"]],
    ['h', ['! ambiguous command: h could match help, history']],
    ['history x', [`! argument numEntriesToShow: could not convert 'x' to Integer (For input string: "x")`]],
    ['   ', []],
    ['exit', 'end'],
  ])('runs %s', (line, expected) => {
    expect(shellOf().run(line)).toEqual(expected);
  });

  it('changes the working directory, and returns to the root without an argument', () => {
    const { run } = shellOf();
    expect(run('cd image/topics')).toEqual([]);
    expect(run('pwd')).toEqual(['/image/topics']);
    expect(run('cat a ../../local/version')).toEqual(['A', '1']);
    expect(run('cd a')).toEqual(['! cd: a: not a directory.']);
    expect(run('cd nix')).toEqual(['! cd: nix: no such directory.']);
    expect(run('cd')).toEqual([]);
    expect(run('pwd')).toEqual(['/']);
  });

  it('keeps a command history', () => {
    const { run } = shellOf();
    for (const line of ['pwd', ' ', 'frob']) run(line);
    expect(run('history')).toEqual(['    0  pwd', '    1  frob', '    2  history']);
    expect(run('history 1')).toEqual(['    3  history 1']);
    expect(run('history -1')).toEqual([]);
  });

  it('offers fewer commands when it is not interactive, and records a failure', () => {
    const { shell, run } = shellOf(false);
    expect(run('ls')).toEqual(['image', 'local']);
    expect(shell.hasFailed).toBe(false);
    expect(run('pwd')).toEqual(["! invalid choice: 'pwd' (choose from 'cat', 'find', 'ls', 'tree')"]);
    expect(shell.hasFailed).toBe(true);
  });

  it('completes command names, and paths for commands that take them', () => {
    const { shell } = shellOf();
    expect(shell.complete('h')).toEqual(['help ', 'history ']);
    expect(shell.complete('man tr')).toEqual(['tree ']);
    expect(shell.complete('ls /image/topics/a /i')).toEqual(['/image/']);
    expect(shell.complete('cat image/topics/')).toEqual(['image/topics/a ', 'image/topics/b ']);
    expect(shell.complete('pwd /')).toEqual([]);
    expect(shell.complete('cd /image /')).toEqual([]);
  });
});

describe('inColumns', () => {
  const names = ['aaaa', 'b', 'cc', 'd', 'e'];

  it.each([
    [undefined, names],
    [7, names],
    [9, ['aaaa  d', 'b     e', 'cc']],
    [80, ['aaaa  b  cc  d  e']],
  ])('fits names into a width of %s', (width, lines) => {
    expect(inColumns(names, width)).toEqual(lines);
  });
});
