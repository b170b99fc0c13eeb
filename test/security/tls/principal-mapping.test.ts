import { describe, expect, it } from 'vitest';
import { principalMapping } from '../../../src/security/tls/principal-mapping.ts';

const DUKE = 'CN=Duke,OU=ServiceUsers,O=Org,C=US';

describe('principalMapping', () => {
  it('applies the first rule that matches the whole name', () => {
    const map = principalMapping(
      [
        'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L',
        'RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L',
        'RULE:^cn=(.*?),ou=(.*?),dc=(.*?),dc=(.*?)$/$1@$2/U',
        'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U',
        'DEFAULT',
      ].join(', '),
    );
    expect(map(DUKE)).toBe('duke');
    expect(map('CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US')).toBe('duke@sme');
    expect(map('cn=duke,ou=sme,dc=mycp,dc=com')).toBe('DUKE@SME');
    expect(map('cN=duke,OU=JavaSoft,O=Sun Microsystems')).toBe('DUKE');
    expect(map('OU=JavaSoft,O=Sun,C=US')).toBe('OU=JavaSoft,O=Sun,C=US');
  });

  it('rejects names to which no rule applies', () => {
    expect(principalMapping('RULE:^CN=(.*)$/$1/')('OU=x')).toBeNull();
    expect(principalMapping('')(DUKE)).toBeNull();
    expect(principalMapping(' , ,DEFAULT,')(DUKE)).toBe(DUKE);
  });

  it('handles commas, escapes and group references as Kafka does', () => {
    const commas = principalMapping(String.raw`RULE:^CN=((\\, *|\w)+)(,.*|$)/$1/,DEFAULT`);
    expect(commas(String.raw`CN=Tkac\, Adam,OU=ITZ,DC=geodis,DC=cz`)).toBe(String.raw`Tkac\, Adam`);
    expect(principalMapping(String.raw`RULE:^CN=(\w+).*$/a\/$1/`)(DUKE)).toBe('a/Duke');
    // There is only one group, so $12 is group 1 followed by 2, and $4 is literal text.
    expect(principalMapping('RULE:^CN=([^,]+).*$/$12@$4/')(DUKE)).toBe('Duke2@$4');
  });

  it.each([
    [String.raw`RULE:\ACN=(\p{L}+),.*\z/$1/`, 'CN=Jürgen,O=x', 'Jürgen'],
    [String.raw`RULE:^CN=(\p{Lu}\pL*)\, *O\=[\p{L}\-.]+$/$1/`, 'CN=Ärger,O=a-b.c', 'Ärger'],
    [String.raw`RULE:^CN=(\p{Alpha}+)[\p{Digit}_]*,.*$/$1/`, 'CN=duke12_,O=x', 'duke'],
    [`RULE:^CN=(?<user>[^,!]+)(?<rest>,.*)?$/\${user}/`, 'CN=duke,O=x', 'duke'],
    ['RULE:^(?i)cn=([^,!]+),o=.*$/$1/', 'CN=Duke,O=x', 'Duke'],
    [String.raw`RULE:^\QCN=a.b+(c)-\E(\w+)$/$1/`, 'CN=a.b+(c)-duke', 'duke'],
    ['RULE:^CN=([a-z&&[^xyz]]+)[x-z]*,.*$/$1/', 'CN=dukexy,O=x', 'duke'],
    [String.raw`RULE:^CN=([\p{Print}&&[^,+!]]+).*$/$1/`, 'CN=Duke (a-b)+UID=7,O=x', 'Duke (a-b)'],
    ['RULE:^CN=([a-d[k-u]]+)[^a-z&&[^A-Z]]*,.*$/$1/', 'CN=duck-7,O=x', 'duck'],
    [String.raw`RULE:^CN=([\P{Punct}&&\S]+)[]_-].*$/$1/`, 'CN=duke],O=x', 'duke'],
  ])('supports the Java regex syntax of %s', (rule, name, user) => {
    expect(principalMapping(rule)(name)).toBe(user);
    expect(principalMapping(rule)('CN=!,O=x')).toBeNull();
  });

  it('rejects a reference to an unknown group', () => {
    expect(() => principalMapping(`RULE:^CN=(?<user>.*)$/\${name}/`)('CN=duke')).toThrow('no group named name');
  });

  it('rejects patterns that it cannot evaluate as Java does', () => {
    for (const pattern of [
      String.raw`\h`,
      '[a-z&&&b]',
      '[&&b]',
      '[a',
      '[a&&[b]&c]',
      String.raw`[!-\w]`,
      String.raw`\p{Nothing}`,
    ]) {
      expect(() => principalMapping(`RULE:${pattern}/x/`)).toThrow(/^ssl.principal.mapping.rules: /);
    }
  });

  it.each([
    'default',
    'DEFAULT/L',
    'RULE:CN=(.*?),OU=ServiceUsers.*/$1',
    'rule:^CN=(.*?)$/$1/',
    'RULE:^CN=(.*?)$/$1/L/U',
    'RULE:^CN=(.*?)$/L',
    'RULE:^CN=(.*?)$/LU',
  ])('rejects the rule %s', (rule) => {
    expect(() => principalMapping(rule)).toThrow('Invalid rule: `');
  });
});
