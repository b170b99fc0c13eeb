// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are references of config providers
import { expect, it } from 'vitest';
import { maskConfig, redactor, restoreSecrets } from '../../../src/admin/connectors/secrets.ts';

const NONE = new Set<string>();

it.each([
  ['database.password', 'x', '[hidden]'],
  ['producer.override.sasl.jaas.config', 'Module required username="a" password="b";', '[hidden]'],
  ['aws.secret.access.key', 'x', '[hidden]'],
  ['datadog.api_key', 'x', '[hidden]'],
  ['value.converter.basic.auth.user.info', 'a:b', '[hidden]'],
  ['database.password', 'x${env:A}', '[hidden]'],
  [
    'url',
    'jdbc:postgresql://h:5432/d?user=a@b&password=p w&ssl=1',
    'jdbc:postgresql://h:5432/d?user=a@b&password=[hidden]&ssl=1',
  ],
  ['url', 'jdbc:postgresql://h/d?password=a;b&ssl=1', 'jdbc:postgresql://h/d?password=[hidden]&ssl=1'],
  ['url', 'jdbc:sqlserver://h;Password={a;}}b};x=1', 'jdbc:sqlserver://h;Password=[hidden];x=1'],
  ['url', 'jdbc:sqlserver://h;password=a&b;x=1', 'jdbc:sqlserver://h;password=[hidden];x=1'],
  ['url', 'jdbc:oracle:thin:scott/tiger@h:1521/d', 'jdbc:oracle:thin:scott/[hidden]@h:1521/d'],
  ['uri', 'mongodb://ann:p@s/s@h:1/d', 'mongodb://ann:[hidden]@h:1/d'],
  ['login', 'Module required password="a \\" ;b" x=1;', 'Module required password=[hidden] x=1;'],
  ['json', '{"private_key": "a\\nb", "id": "c"}', '{"private_key": [hidden], "id": "c"}'],
  ['extra', 'Authorization: Bearer abc', 'Authorization: Bearer [hidden]'],
])('hides the secret in %s=%s', (key, value, shown) => {
  expect(maskConfig({ [key]: value }, NONE)).toEqual({ [key]: shown });
  expect(restoreSecrets({ [key]: shown }, { [key]: value }, NONE)).toEqual({ [key]: value });
});

it('shows references, empty values and keys that only resemble secrets', () => {
  const config = {
    'database.password': '${file:/run/db:password}',
    url: 'jdbc:x://${env:U}:${env:P}@h/d?password=${env:P}&a=b',
    other: 'jdbc:sqlserver://h;password=${env:P};x=1',
    'table.field.event.key': 'id',
    'ssl.key.password': '',
    nothing: null,
  };
  expect(maskConfig(config, NONE)).toEqual(config);
});

it.each<Record<string, string>>([
  { url: 'jdbc:x://other?password=[hidden]' },
  { 'other.password': '[hidden]' },
  { password: '[new secret]' },
])('never stores a placeholder: %j', (config) => {
  const stored = { url: 'jdbc:x://h?password=a', password: 'b' };
  expect(() => restoreSecrets(config, stored, NONE)).toThrow(/contains the placeholder/);
});

it('removes secrets from a trace without marking them in other words', () => {
  const redact = redactor({ password: 'postgres', jaas: 'M password="p$&1";', 'auth.user.info': 'ann:pw9' });
  expect(redact("org.postgresql: 'postgres', p$&1, pw9 at x://u:other@h")).toBe(
    "org.postgresql: '[hidden]', [hidden], [hidden] at x://u:[hidden]@h",
  );
});
