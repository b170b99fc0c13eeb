/** `kts` belongs to other projects on npm and PyPI, so no page, example or message may make a user download it by name. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { listFiles, ROOT } from './tree.ts';

const RUNNERS = 'npx|pnpx|bunx|uvx|npm (?:exec|x)|(?:pnpm|yarn) dlx|bun x|pipx run|uv (?:tool )?run --with|uv tool run';
const INSTALLERS =
  '(?:npm|pnpm|bun|yarn(?: global)?) (?:i|install|add|update|upgrade)|(?:pip3?|pipx|uv tool) (?:install|upgrade)|(?:uv|poetry|pdm) add';
/** A name that a registry resolves. `kts@file:…`, a path and a file name are not such names. */
const NAME = String.raw`["']?kts(?:-client|-kafkajs)?(?:@(?!file:)|(?![\w@/-]|\.\w))`;
const BY_NAME = new RegExp(
  [
    String.raw`\b(?:${RUNNERS})\s+(?:-\S*\s+)*(?:--package=)?${NAME}`,
    String.raw`\b(?:${INSTALLERS})\s+(?:[\w@./=-]+ +)*${NAME}`,
    String.raw`\bnpm:${NAME}`,
    String.raw`"(?:devD|d)ependencies": \{[^}]*"kts": "(?!file:|git\+)`,
  ].join('|'),
  'g',
);

it.each([
  'npx kts topics',
  'run `npx\nkts`',
  'npx -y kts@latest',
  'npx --package=kts kts',
  'pnpm dlx kts',
  'uvx kts',
  'npm i -D vitest kts',
  'npm install -g kts.',
  'yarn add kts-client',
  'python -m pip install "kts>=0.4"',
  'deno run -A npm:kts',
  '"dependencies": { "kts": "^0.4.0" }',
])('recognizes %j', (text) => {
  expect(text).toMatch(new RegExp(BY_NAME.source));
});

it('finds no command that downloads kts by name', () => {
  const folders = ['docs', 'examples', 'src', 'bin', 'python', 'deploy', 'scripts', '.github'];
  const files = [...fs.globSync(['*.md', 'Dockerfile'], { cwd: ROOT }), ...folders.flatMap(listFiles)];
  const found = files
    .filter((file) => !file.endsWith('.png'))
    .flatMap((file) =>
      (fs.readFileSync(path.join(ROOT, file), 'utf8').match(BY_NAME) ?? []).map((text) => `${file}: ${text}`),
    );
  expect(found).toEqual([]);
});
