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
    complain: (line) => lines.push(`! ${line}`),
  });
  const answer = (line: string) => {
    lines.length = 0;
    return shell.type(line) === 'end' ? 'end' : [...lines];
  };
  return { shell, answer };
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
  ])('answers %s', (line, expected) => {
    expect(shellOf().answer(line)).toEqual(expected);
  });

  it('changes its directory, also to one without a path', () => {
    const { answer } = shellOf();
    expect(answer('cd image/topics')).toEqual([]);
    expect(answer('pwd')).toEqual(['/image/topics']);
    expect(answer('cat a ../../local/version')).toEqual(['A', '1']);
    expect(answer('cd a')).toEqual(['! cd: a: not a directory.']);
    expect(answer('cd nix')).toEqual(['! cd: nix: no such directory.']);
    expect(answer('cd')).toEqual([]);
    expect(answer('pwd')).toEqual(['/']);
  });

  it('keeps the lines that were typed', () => {
    const { answer } = shellOf();
    for (const line of ['pwd', ' ', 'frob']) answer(line);
    expect(answer('history')).toEqual(['    0  pwd', '    1  frob', '    2  history']);
    expect(answer('history 1')).toEqual(['    3  history 1']);
    expect(answer('history -1')).toEqual([]);
  });

  it('has fewer commands where no lines are typed, and remembers that one failed', () => {
    const { shell, answer } = shellOf(false);
    expect(answer('ls')).toEqual(['image', 'local']);
    expect(shell.hasFailed).toBe(false);
    expect(answer('pwd')).toEqual(["! invalid choice: 'pwd' (choose from 'cat', 'find', 'ls', 'tree')"]);
    expect(shell.hasFailed).toBe(true);
  });

  it('completes commands, and paths where a command takes them', () => {
    const { shell } = shellOf();
    expect(shell.complete('h')).toEqual(['help ', 'history ']);
    expect(shell.complete('man tr')).toEqual(['tree ']);
    expect(shell.complete('ls /image/topics/a /i')).toEqual(['/image/']);
    expect(shell.complete('cat image/topics/')).toEqual(['image/topics/a ', 'image/topics/b ']);
    expect(shell.complete('pwd /')).toEqual([]);
    expect(shell.complete('cd /image /')).toEqual([]);
  });
});

describe('names in columns', () => {
  const names = ['aaaa', 'b', 'cc', 'd', 'e'];

  it.each([
    [undefined, names],
    [7, names],
    [9, ['aaaa  d', 'b     e', 'cc']],
    [80, ['aaaa  b  cc  d  e']],
  ])('fill %s characters', (width, lines) => {
    expect(inColumns(names, width)).toEqual(lines);
  });
});
