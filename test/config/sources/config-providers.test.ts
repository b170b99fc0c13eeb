/** Values that stand in the environment and in files, as Strimzi and others write them. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resolveProviders } from '../../../src/config/sources/config-providers.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';

const PACKAGE = 'org.apache.kafka.common.config.provider';
/** Variables are written as <env:DATA> here: in quotes the real braces look like a template that was forgotten. */
const braced = (text: string): string => text.replaceAll('<', '$' + '{').replaceAll('>', '}');
const env = { DATA: '/data', ID: '7', SECRET: braced('a<env:ID>b'), OTHER_X: 'x' };
let root: string;

beforeAll(() => {
  root = fs.mkdtempSync(path.join(tmpdir(), 'kts-providers-'));
  fs.mkdirSync(path.join(root, 'dir', 'inner'), { recursive: true });
  fs.mkdirSync(path.join(root, 'dir-beside'));
  fs.writeFileSync(path.join(root, 'values.properties'), 'rack = süd\nport: 9092\n');
  fs.writeFileSync(path.join(root, 'dir', 'rack.id'), 'nord');
  fs.writeFileSync(path.join(root, 'dir-beside', 'rack.id'), 'west');
});

afterAll(() => fs.rmSync(root, { recursive: true }));

function resolved(text: string, more: Readonly<Record<string, string>> = {}): string | undefined {
  const given = {
    'config.providers': 'env, file,dir',
    'config.providers.env.class': `${PACKAGE}.EnvVarConfigProvider`,
    'config.providers.file.class': `${PACKAGE}.FileConfigProvider`,
    'config.providers.dir.class': `${PACKAGE}.DirectoryConfigProvider`,
    key: braced(text).replaceAll('ROOT', root),
    ...more,
  };
  return resolveProviders(new Map(Object.entries(given)), { env, files: nodeFiles }).get('key');
}

describe('a variable', () => {
  it.each([
    ['<env:DATA>', '/data'],
    ['PLAINTEXT://h:<env:ID>,X://<env:DATA>', 'PLAINTEXT://h:7,X:///data'],
    ['<env:SECRET>', 'a<env:ID>b'],
    ['<file:ROOT/values.properties:rack>', 'süd'],
    ['<file:ROOT/values.properties:port>', '9092'],
    ['<dir:ROOT/dir:rack.id>', 'nord'],
    ['<other:DATA> <env> $env:DATA', '<other:DATA> <env> $env:DATA'],
  ])('%s is %s', (text, value) => {
    expect(resolved(text)).toBe(braced(value));
  });

  it('is text where no provider is named', () => {
    const given = new Map([['log.dirs', braced('<env:DATA>')]]);
    expect(resolveProviders(given, { env, files: nodeFiles })).toBe(given);
  });

  it.each([
    '<env:MISSING>',
    '<file:ROOT/values.properties:missing>',
    '<dir:ROOT/dir:missing>',
    '<dir:ROOT/dir:inner>',
    '<dir:ROOT/dir:../dir-beside/rack.id>',
  ])('without a value is an error that names it: %s', (text) => {
    const variable = braced(text).replace('ROOT', root);
    expect(() => resolved(text)).toThrow(`key asks for ${variable}, and the provider `);
  });

  it('of a file that is not there is an error', () => {
    expect(() => resolved('<file:ROOT/none:a>')).toThrow(`Could not read properties from file ${root}/none`);
    expect(() => resolved('<env:some/path:ID>')).toThrow(
      "Path is not supported for EnvVarConfigProvider, invalid value 'some/path'",
    );
  });
});

describe('the parameters of a provider', () => {
  it('bound the variables of the environment', () => {
    const only = { 'config.providers.env.param.allowlist.pattern': 'OTHER_.*|ID' };
    expect(resolved('<env:OTHER_X><env:ID>', only)).toBe('x7');
    expect(() => resolved('<env:DATA>', only)).toThrow('has no such value');
    expect(() => resolved('a', { 'config.providers.env.param.allowlist.pattern': '(' })).toThrow(
      'no regular expression',
    );
  });

  it('bound the paths, by whole names', () => {
    const only = () => ({ 'config.providers.dir.param.allowed.paths': `${root}/dir/` });
    expect(resolved('<dir:ROOT/dir:rack.id>', only())).toBe('nord');
    expect(() => resolved('<dir:ROOT/dir-beside:rack.id>', only())).toThrow('has no such value');
    expect(() => resolved('<dir:ROOT/dir/../dir-beside:rack.id>', only())).toThrow('has no such value');
    const none = { 'config.providers.file.param.allowed.paths': '/no/such' };
    expect(() => resolved('a', none)).toThrow('Path /no/such does not exist');
    expect(() => resolved('a', { 'config.providers.file.param.allowed.paths': 'x' })).toThrow('Path x is not absolute');
  });
});

describe('a provider', () => {
  it('of another class is refused in one line with those that there are', () => {
    const className = 'io.strimzi.kafka.KubernetesSecretConfigProvider';
    const refused = expect.objectContaining({
      message: `Invalid value ${className} for configuration config.providers.env.class: kts cannot load classes of Java`,
      hint: expect.stringContaining(`${PACKAGE}.EnvVarConfigProvider`),
    });
    expect(() => resolved('<env:A>', { 'config.providers.env.class': className })).toThrow(refused);
  });

  it('without a class is refused', () => {
    expect(() => resolved('<vault:a>', { 'config.providers': 'env,vault' })).toThrow(
      'config.providers names vault, and config.providers.vault.class is missing',
    );
  });

  it('that no value asks does no harm', () => {
    const foreign = { 'config.providers': 'env,vault,aws', 'config.providers.aws.class': 'com.acme.Secrets' };
    expect(resolved('a', foreign)).toBe('a');
  });
});
