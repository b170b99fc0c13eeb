/** The translation of options from older versions of Kafka's tools. */
import { describe, expect, it } from 'vitest';
import { translateOptions } from '../../../src/cli/parser/legacy-options.ts';
import { aclsTable } from '../../../src/commands/acls/options.ts';
import { consoleConsumerTable } from '../../../src/commands/console-consumer/options.ts';
import { consoleProducerTable } from '../../../src/commands/console-producer/options.ts';
import { topicsTable } from '../../../src/commands/topics/options.ts';

describe('legacy options', () => {
  it('are translated, each with a hint', () => {
    const words = ['--broker-list=h:1', '--topic', 't', '--new-producer'];
    const modern = translateOptions(consoleProducerTable, words, false);
    expect(modern?.argv).toEqual(['--bootstrap-server', 'h:1', '--topic', 't']);
    expect(modern?.hints).toHaveLength(2);
  });

  it('translate topic lists to --include', () => {
    expect(translateOptions(consoleConsumerTable, ['--whitelist', 'a.*'], false)?.argv).toEqual(['--include', 'a.*']);
    const [, pattern = ''] = translateOptions(consoleConsumerTable, ['--blacklist', 'a|b'], false)?.argv ?? [];
    const matches = (name: string) => new RegExp(`^(?:${pattern})$`).test(name);
    expect([matches('a'), matches('b'), matches('c'), matches('ab')]).toEqual([false, false, true, true]);
  });

  it('are limited to two in strict mode', () => {
    expect(translateOptions(consoleConsumerTable, ['--whitelist', 'a'], true)).toBeUndefined();
    expect(translateOptions(topicsTable, ['--list', '--broker-list', 'h:1'], true)?.argv).toEqual([
      '--list',
      '--bootstrap-server',
      'h:1',
    ]);
  });

  it('leave other unknown options unchanged', () => {
    expect(translateOptions(topicsTable, ['--frob', 'x'], false)).toBeUndefined();
  });
});

describe('the --authorizer option', () => {
  const old = ['--authorizer', 'kafka.security.auth.SimpleAclAuthorizer', '--list'];

  it('is dropped if the brokers are given', () => {
    const words = [...old, '--bootstrap-server', 'h:1'];
    expect(translateOptions(aclsTable, words, true)?.argv).toEqual(['--list', '--bootstrap-server', 'h:1']);
    expect(translateOptions(aclsTable, old, true)).toBeUndefined();
    expect(translateOptions(aclsTable, old, false)?.argv).toEqual(['--list']);
  });
});
