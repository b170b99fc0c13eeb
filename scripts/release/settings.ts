/** The names and the notes of a release. Every address comes from the repository in which the workflow runs. */

type Environment = Readonly<Record<string, string | undefined>>;

export interface ReleaseNames {
  /** The client package has this name with `-client`. */
  readonly npm: string;
  readonly pypi: string;
  /** Without a tag. */
  readonly image: string;
}

/**
 * `kts` belongs to other projects on npm and PyPI, and an update by name would replace kts with one of them. The names
 * of a published release therefore contain the repository's owner.
 */
export function releaseNames(env: Environment): ReleaseNames {
  const owner = env['GITHUB_REPOSITORY_OWNER']?.toLowerCase();
  const setting = (variable: string, owned: string, pattern: RegExp, example: string): string => {
    const name = env[variable] || (owner ? owned : 'kts');
    if (!pattern.test(name)) throw new Error(`invalid ${variable} '${name}'; use a name such as ${example}`);
    return name;
  };
  return {
    npm: setting('KTS_NPM_NAME', `@${owner}/kts`, /^(?:@[a-z\d][a-z\d._-]*\/)?[a-z\d][a-z\d._-]*$/, '@example/kts'),
    pypi: setting('KTS_PYPI_NAME', `kts-${owner}`, /^[a-z\d](?:[\w.-]*[a-z\d])?$/i, 'kts-example'),
    image: owner ? `ghcr.io/${owner}/kts` : 'kts',
  };
}

/** Returns the changelog's section for `version`, with links that also work on the release's page. */
export function releaseNotes(changelog: string, version: string, env: Environment): string {
  const { GITHUB_REF_TYPE, GITHUB_REF_NAME, GITHUB_SERVER_URL, GITHUB_REPOSITORY } = env;
  if (GITHUB_REF_TYPE === 'tag' && GITHUB_REF_NAME !== `v${version}`) {
    throw new Error(`the tag '${GITHUB_REF_NAME}' does not match package.json; tag this commit as v${version}`);
  }
  const section = changelog.split(/^## /m).find((part) => part.split(/\s/, 1)[0] === version);
  const notes = section?.slice(version.length).trim();
  if (!notes) throw new Error(`CHANGELOG.md has no section '## ${version}'; add one`);
  if (!GITHUB_SERVER_URL || !GITHUB_REPOSITORY) return `${notes}\n`;
  return `${notes.replace(/\]\((?!https?:)/g, `](${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}/blob/v${version}/`)}\n`;
}
