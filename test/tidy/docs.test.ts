/** The manual is consistent: links and anchors resolve, the paths that it names exist, and the index lists every page. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { folderOf, importsOf, listFiles, ROOT } from './tree.ts';

const DOCS = listFiles('docs').filter((file) => file.endsWith('.md'));
const INTERNALS = listFiles('internals').filter((file) => file.endsWith('.md'));
const FOLDER_PAGES = listFiles('src').filter((file) => file.endsWith('.md'));
const ROOT_PAGES = ['README.md', 'README.zh-CN.md', 'CONTRIBUTING.md', 'CHANGELOG.md', 'SECURITY.md'];
const PAGES = [...ROOT_PAGES, ...DOCS, ...INTERNALS, ...FOLDER_PAGES];

const exists = (file: string) => fs.existsSync(path.join(ROOT, file));
const read = (file: string) => fs.readFileSync(path.join(ROOT, file), 'utf8');
const prose = (page: string) => read(page).replace(/^ *```[\s\S]*?^ *```/gm, '');

/** Returns the anchors that GitHub generates for the headings of a page. */
function anchorsOf(page: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, heading = ''] of prose(page).matchAll(/^#+ (.*)$/gm)) {
    const anchor = heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-');
    let unique = anchor;
    for (let count = 1; anchors.has(unique); count++) unique = `${anchor}-${count}`;
    anchors.add(unique);
  }
  return anchors;
}

function linksOf(page: string): { file: string; anchor: string | undefined }[] {
  const text = prose(page).replace(/`[^`\n]*`/g, '');
  return Array.from(text.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)/g), ([, target = '', anchor]) => ({
    file: target === '' ? page : path.posix.join(path.posix.dirname(page), target),
    anchor,
  }));
}

it('has no broken link', () => {
  const anchors = new Map(PAGES.map((page) => [page, anchorsOf(page)]));
  const broken = PAGES.flatMap((page) =>
    linksOf(page)
      .filter(({ file, anchor }) => !exists(file) || (anchor !== undefined && !anchors.get(file)?.has(anchor)))
      .map(({ file, anchor }) => `${page} links to ${file}${anchor === undefined ? '' : `#${anchor}`}`),
  );
  expect(broken).toEqual([]);
});

it('lists every page in the index', () => {
  const listed = new Set(['docs/README.md', 'docs/reference/commands.md'].flatMap(linksOf).map(({ file }) => file));
  expect(DOCS.filter((page) => page !== 'docs/README.md' && !listed.has(page))).toEqual([]);
});

it('lists every page of the internals in CONTRIBUTING.md', () => {
  const listed = new Set(linksOf('CONTRIBUTING.md').map(({ file }) => file));
  expect(INTERNALS.filter((page) => !listed.has(page))).toEqual([]);
});

it('names only source paths that exist', () => {
  const roots = [...fs.readdirSync(path.join(ROOT, 'src')), 'src', 'test', 'scripts', 'bench'].join('|');
  const named = new RegExp(`\`((?:${roots})/[a-z0-9./-]*)\``, 'g');
  const missing = ['CONTRIBUTING.md', ...INTERNALS].flatMap((page) =>
    Array.from(prose(page).matchAll(named), ([, name = '']) => name)
      .filter((name) => ![name, `src/${name}`, `src/${name}.ts`].some(exists))
      .map((name) => `${page} names ${name}`),
  );
  expect(missing).toEqual([]);
});

it('names only files and folders that exist in the README of a folder', () => {
  const missing = FOLDER_PAGES.flatMap((page) =>
    Array.from(prose(page).matchAll(/`([a-z][\w-]*(?:\/[\w./-]*|\.ts))`/g), ([, name = '']) => name)
      .filter(
        (name) =>
          ![path.dirname(page), 'src', '.'].some((from) => exists(`${from}/${name}`) || exists(`${from}/${name}.ts`)),
      )
      .filter((name) => !name.startsWith('dist/') && !name.startsWith('kts/'))
      .map((name) => `${page} names ${name}`),
  );
  expect(missing).toEqual([]);
});

it('is referred to only by pages that exist', () => {
  const missing = listFiles('src').flatMap((file) =>
    (read(file).match(/\b(?:docs|internals|src)\/[\w/-]+\.md/g) ?? [])
      .filter((page) => !exists(page))
      .map((page) => `${file}: ${page}`),
  );
  expect(missing).toEqual([]);
});

it('draws the imports that the code has', () => {
  const diagram = /^## Layers$[\s\S]*?^flowchart TD\n([^`]*)/m.exec(read('internals/architecture.md'))?.[1] ?? '';
  const arrows = diagram
    .trim()
    .split('\n')
    .flatMap((line) => {
      const [sources = [], targets = []] = line.split(/(?:-- ".*" )?-->/).map((side) => side.match(/[\w-]+/g) ?? []);
      return sources.flatMap((from) => targets.map((to) => ({ from, to })));
    });
  const leadsTo = (start: string, end: string): boolean =>
    start === end || arrows.some(({ from, to }) => from === start && leadsTo(to, end));
  const imports = new Map<string, { from: string; to: string }>();
  for (const file of listFiles('src').filter((name) => /\.tsx?$/.test(name))) {
    for (const { target } of importsOf(file, read(file))) {
      if (!target?.startsWith('src/')) continue;
      const [from, to] = [folderOf(file), folderOf(target)];
      imports.set(`${from} ${to}`, { from, to });
    }
  }
  expect(
    arrows.filter(({ from, to }) => !imports.has(`${from} ${to}`)),
    'arrows without an import',
  ).toEqual([]);
  expect(
    [...imports.values()].filter(({ from, to }) => !leadsTo(from, to)),
    'imports without a path',
  ).toEqual([]);
});
