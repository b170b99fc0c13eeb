/** Tests values from environment variables and files, as Strimzi and other tools write them. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resolveProviders } from '../../../src/config/sources/config-providers.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';

const PACKAGE = 'org.apache.kafka.common.config.provider';
/**
 * References are written as <env:DATA> here, because the linter takes the real braces for a forgotten template string.
 */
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

describe('a provider reference', () => {
  it.each([
    ['<env:DATA>', '/data'],
    ['PLAINTEXT://h:<env:ID>,X://<env:DATA>', 'PLAINTEXT://h:7,X:///data'],
    ['<env:SECRET>', 'a<env:ID>b'],
    ['<file:ROOT/values.properties:rack>', 'süd'],
    ['<file:ROOT/values.properties:port>', '9092'],
    ['<dir:ROOT/dir:rack.id>', 'nord'],
    ['<other:DATA> <env> $env:DATA', '<other:DATA> <env> $env:DATA'],
  ])('%s resolves to %s', (text, value) => {
    expect(resolved(text)).toBe(braced(value));
  });

  it('stays literal if no provider is declared', () => {
    const given = new Map([['log.dirs', braced('<env:DATA>')]]);
    expect(resolveProviders(given, { env, files: nodeFiles })).toBe(given);
  });

  it.each([
    '<env:MISSING>',
    '<file:ROOT/values.properties:missing>',
    '<dir:ROOT/dir:missing>',
    '<dir:ROOT/dir:inner>',
    '<dir:ROOT/dir:../dir-beside/rack.id>',
  ])('fails with its name if it has no value: %s', (text) => {
    const variable = braced(text).replace('ROOT', root);
    expect(() => resolved(text)).toThrow(`key refers to ${variable}, but the provider `);
  });

  it('fails if its file does not exist', () => {
    expect(() => resolved('<file:ROOT/none:a>')).toThrow(`Could not read properties from file ${root}/none`);
    expect(() => resolved('<env:some/path:ID>')).toThrow(
      "Path is not supported for EnvVarConfigProvider, invalid value 'some/path'",
    );
  });
});

describe('provider parameters', () => {
  it('restrict the environment variables', () => {
    const only = { 'config.providers.env.param.allowlist.pattern': 'OTHER_.*|ID' };
    expect(resolved('<env:OTHER_X><env:ID>', only)).toBe('x7');
    expect(() => resolved('<env:DATA>', only)).toThrow('has no such value');
    expect(() => resolved('a', { 'config.providers.env.param.allowlist.pattern': '(' })).toThrow('not a valid regex');
  });

  it('restrict paths by whole path components', () => {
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
  it('with another class is rejected, with a list of the supported classes', () => {
    const className = 'io.strimzi.kafka.KubernetesSecretConfigProvider';
    const refused = expect.objectContaining({
      message: `Invalid value ${className} for configuration config.providers.env.class: kts cannot load Java classes`,
      hint: expect.stringContaining(`${PACKAGE}.EnvVarConfigProvider`),
    });
    expect(() => resolved('<env:A>', { 'config.providers.env.class': className })).toThrow(refused);
  });

  it('without a class is rejected', () => {
    expect(() => resolved('<vault:a>', { 'config.providers': 'env,vault' })).toThrow(
      'config.providers lists vault, but config.providers.vault.class is missing',
    );
  });

  it('is ignored if no value refers to it', () => {
    const foreign = { 'config.providers': 'env,vault,aws', 'config.providers.aws.class': 'com.acme.Secrets' };
    expect(resolved('a', foreign)).toBe('a');
  });
});
