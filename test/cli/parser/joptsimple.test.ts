/** The joptsimple grammar: what Kafka's tools accept, and their error messages. */
import { describe, expect, it } from 'vitest';
import { parseJoptsimple } from '../../../src/cli/parser/joptsimple.ts';
import { consoleProducerTable } from '../../../src/commands/console-producer/options.ts';
import { consumerGroupsTable } from '../../../src/commands/consumer-groups/options.ts';
import { delegationTokensTable } from '../../../src/commands/delegation-tokens/options.ts';
import { topicsTable } from '../../../src/commands/topics/options.ts';

const topics = (...argv: string[]) => parseJoptsimple(topicsTable.options, argv);

describe('parseJoptsimple', () => {
  it('accepts a value after a space or an equals sign', () => {
    expect(topics('--topic', 'a').value('topic')).toBe('a');
    expect(topics('--topic=a=b').value('topic')).toBe('a=b');
    expect(topics('--topic=', 'b').value('topic')).toBe('');
    expect(topics('--topic', '--list').value('topic')).toBe('--list');
    expect(topics('--partitions', '-5').integer('partitions')).toBe(-5);
  });

  it('accepts long options with one dash', () => {
    expect(topics('-list').has('list')).toBe(true);
    expect(topics('-topic', 'a').value('topic')).toBe('a');
  });

  it('rejects --flag=false, which strict mode treats as set, like Kafka', () => {
    expect(() => topics('--delete=false')).toThrow('--delete=false would enable --delete; omit the option instead');
    expect(topics('--delete=true').has('delete')).toBe(true);
    expect(parseJoptsimple(topicsTable.options, ['--delete=false'], true).has('delete')).toBe(true);
  });

  it('keeps positional arguments and everything after --', () => {
    expect(topics('a', '--list', '-', 'b', '--', '--topic').words).toEqual(['a', '-', 'b', '--topic']);
  });

  it('rejects abbreviations and unknown options', () => {
    expect(() => topics('--boot', 'x')).toThrow('boot is not a recognized option');
    expect(() => topics('-l')).toThrow('l is not a recognized option');
    expect(() => topics('-xyz')).toThrow('x is not a recognized option');
  });

  it('reports a missing value for the last option', () => {
    expect(() => topics('--bootstrap-server')).toThrow('Option bootstrap-server requires an argument');
  });

  it('reports a repeated or invalid value only when it is read', () => {
    const parsed = topics('--topic', 'a', '--topic', 'b', '--partitions', 'many');
    expect(() => parsed.value('topic')).toThrow('Found multiple arguments for option topic');
    expect(() => parsed.integer('partitions')).toThrow("Cannot parse argument 'many' of option partitions");
    expect(topics('--config', 'a=1', '--config', 'b=2').values('config')).toEqual(['a=1', 'b=2']);
  });

  it.each(['2147483648', '1.5', '', ' 1', '0x10'])('rejects %j as an int32', (text) => {
    expect(() => topics(`--partitions`, text).integer('partitions')).toThrow('Cannot parse');
  });

  it('allows an optional value to be omitted', () => {
    const rows = consoleProducerTable.options;
    const codec = (...argv: string[]) => parseJoptsimple(rows, argv);
    expect(codec('--compression-codec').value('compression-codec')).toBeUndefined();
    expect(codec('--compression-codec', '--sync').has('sync')).toBe(true);
    expect(codec('--compression-codec', 'lz4').value('compression-codec')).toBe('lz4');
    expect(codec('--compression-codec', '').value('compression-codec')).toBe('');
  });

  it('ignores a non-numeric optional value in strict mode, and rejects it in default mode', () => {
    const words = ['--create', '--max-life-time-period', '1h'];
    const strict = parseJoptsimple(delegationTokensTable.options, words, true);
    expect(strict.integer('max-life-time-period')).toBeUndefined();
    const own = parseJoptsimple(delegationTokensTable.options, words);
    expect(() => own.integer('max-life-time-period')).toThrow("Cannot parse argument '1h'");
  });

  it('rejects an option without the option that it depends on', () => {
    expect(() => parseJoptsimple(consumerGroupsTable.options, ['--list', '--verbose', '--members'])).toThrow(
      'Option(s) [members, verbose] are unavailable given other options on the command line',
    );
  });
});
