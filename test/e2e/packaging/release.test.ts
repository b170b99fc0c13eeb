/** The names, notes and notices of a release. `npm run build:release` checks the files themselves. */
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { DIST, ROOT } from '../../../scripts/build/files.ts';
import { releaseNames, releaseNotes } from '../../../scripts/release/settings.ts';
import { KTS_VERSION } from '../../../src/base/versions.ts';

describe('the names', () => {
  it("contain the repository's owner in lower case, also if a variable is empty", () => {
    expect(releaseNames({ GITHUB_REPOSITORY_OWNER: 'Acme', KTS_NPM_NAME: '' })).toEqual({
      npm: '@acme/kts',
      pypi: 'kts-acme',
      image: 'ghcr.io/acme/kts',
    });
  });

  it('follow the settings', () => {
    const settings = { KTS_NPM_NAME: '@other/kafka', KTS_PYPI_NAME: 'other.kafka' };
    expect(releaseNames(settings)).toEqual({ npm: '@other/kafka', pypi: 'other.kafka', image: 'kts' });
  });

  it.each(['KTS_NPM_NAME', 'KTS_PYPI_NAME'])('must be valid in %s', (variable) => {
    expect(() => releaseNames({ [variable]: 'acme/kts' })).toThrow(`invalid ${variable} 'acme/kts'`);
  });
});

describe('the notes', () => {
  const changelog =
    '# Changelog\n\n## 1.0.10\n\n- New\n\n## 1.0.1\n\n- [A](docs/a.md#b), [B](https://b.example)\n\n## 1.0.0\n';

  it("are the version's section, with links to the tag", () => {
    const repository = { GITHUB_SERVER_URL: 'https://git.example', GITHUB_REPOSITORY: 'acme/kts' };
    expect(releaseNotes(changelog, '1.0.1', repository)).toBe(
      '- [A](https://git.example/acme/kts/blob/v1.0.1/docs/a.md#b), [B](https://b.example)\n',
    );
  });

  it('need a section, and a tag that matches the version', () => {
    expect(() => releaseNotes(changelog, '1.0.0', {})).toThrow("no section '## 1.0.0'");
    const tag = { GITHUB_REF_TYPE: 'tag', GITHUB_REF_NAME: 'v1.0.10' };
    expect(() => releaseNotes(changelog, '1.0.1', tag)).toThrow("the tag 'v1.0.10' does not match");
  });

  it('exist for this version', () => {
    expect(releaseNotes(fs.readFileSync(path.join(ROOT, 'CHANGELOG.md'), 'utf8'), KTS_VERSION, {})).toMatch(/^- /m);
  });
});

it.each(['preact', 'uplot', 'jose', '@aws-sdk/core'])('has the licence of %s in the notices', (name) => {
  const notices = fs.readFileSync(path.join(DIST, 'THIRD-PARTY-NOTICES'), 'utf8');
  expect(notices).toMatch(new RegExp(`^==== ${name} .*\\n(?:====.*\\n)*(?:(?!====).*\\n)*?.*Copyright`, 'm'));
});
