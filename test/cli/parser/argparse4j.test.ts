/** The argparse4j grammar, as used by kafka-storage.sh. */
import { describe, expect, it } from 'vitest';
import { parseArgparse4j } from '../../../src/cli/parser/argparse4j.ts';
import { storageTable } from '../../../src/commands/storage/options.ts';

const storage = (...argv: string[]) => parseArgparse4j(storageTable, argv);

describe('parseArgparse4j', () => {
  it('accepts unique prefixes of subcommands and long options', () => {
    expect(storage('random').subcommand).toBe('random-uuid');
    expect(storage('info', '--conf', 'f').value('config')).toBe('f');
    expect(storage('version-m', '--r=3.9').value('release-version')).toBe('3.9');
  });

  it('accepts short options alone, combined, and with an attached value', () => {
    const parsed = storage('format', '-gs', '-tID', '-c', 'f');
    expect([parsed.has('ignore-formatted'), parsed.has('standalone')]).toEqual([true, true]);
    expect([parsed.value('cluster-id'), parsed.value('config')]).toEqual(['ID', 'f']);
  });

  it('collects the values of repeatable options, and keeps the last value of others', () => {
    const parsed = storage('format', '-t', 'a', '-t', 'b', '-c', 'f', '-f', 'x=1', '-f', 'y=2');
    expect(parsed.value('cluster-id')).toBe('b');
    expect(parsed.values('feature')).toEqual(['x=1', 'y=2']);
  });

  it('rejects --flag=false, except in strict mode', () => {
    const argv = ['format', '-t', 'i', '-c', 'f', '--standalone=false'];
    expect(() => storage(...argv)).toThrow('--standalone=false would enable --standalone; omit the option instead');
    expect(parseArgparse4j(storageTable, argv, true).has('standalone')).toBe(true);
  });

  it.each([
    [[], 'too few arguments'],
    [['frob'], "invalid choice: 'frob' (choose from 'info', 'format'"],
    [['--frob'], "unrecognized arguments: '--frob'"],
    [['random-uuid', 'x'], "unrecognized arguments: 'x'"],
    [['info'], 'argument --config/-c is required'],
    [['info', '-c'], 'argument --config/-c: expected one argument'],
    [['info', '-c', '-g'], 'argument --config/-c: expected one argument'],
    [
      ['format', '-t', 'i', '-c', 'f', '-s', '-I', 'x'],
      'argument --initial-controllers/-I: not allowed with argument --standalone/-s',
    ],
    [['format', '--i', 'x'], 'ambiguous option: --i could match --ignore-formatted, --initial-controllers'],
  ])('rejects %j', (argv, message) => {
    expect(() => storage(...argv)).toThrow(message);
  });

  it('does not require any option with --help', () => {
    expect(storage('-h').has('help')).toBe(true);
    expect(storage('format', '--help').has('help')).toBe(true);
  });
});
