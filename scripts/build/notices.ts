/** Collects the licences of the packages whose code an artifact contains. */
import fs from 'node:fs';
import path from 'node:path';
import { ROOT, readJson, writeFile } from './files.ts';

export const NOTICES = 'THIRD-PARTY-NOTICES';

export interface Notice {
  readonly title: string;
  readonly text: string;
}

const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const COPYRIGHT_HEADER = /^\/\/ Copyright.*\n(?:\/\/.*\n)*/;
const README_SECTION = /^#+ licen[cs]e.*\n((?:(?!#).*\n?)*)/im;

const read = (...names: string[]): string => fs.readFileSync(path.resolve(ROOT, ...names), 'utf8');

/** Returns the package's licence files or, if it has none, what its code, its README or its manifest states. */
function licenceTexts(folder: string, files: readonly string[]): string[] {
  const textsOf = (pattern: RegExp) =>
    fs.readdirSync(path.resolve(ROOT, folder)).flatMap((name) => (pattern.test(name) ? read(folder, name) : []));
  const licences = textsOf(/^(?:licen[cs]e|notice)/i);
  if (licences.length > 0) return licences;
  // Some packages of the AWS SDK are published without the SDK's licence file.
  if (/@aws-sdk[\\/](?!core$)[^\\/]+$/.test(folder)) return licenceTexts('node_modules/@aws-sdk/core', []);
  const headers = new Set(files.flatMap((file) => COPYRIGHT_HEADER.exec(read(file))?.[0] ?? []));
  if (headers.size > 0) return [...headers].map((header) => header.replace(/^\/\/ ?/gm, ''));
  const sections = textsOf(/^readme/i).flatMap((text) => README_SECTION.exec(text)?.[1] ?? []);
  if (sections.some((text) => /copyright/i.test(text))) return sections;
  const { license, repository } = readJson(folder, 'package.json');
  if (!license || !repository) throw new Error(`${folder} states no licence, so it cannot be bundled`);
  return [`Published under ${license}, without a licence file. Source: ${repository.url ?? repository}\n`];
}

/** `files` are the files of the package that the artifact contains. */
export function packageNotice(folder: string, files: readonly string[]): Notice {
  const { name, version, license } = readJson(folder, 'package.json');
  return { title: `${name} ${version}, ${license}`, text: licenceTexts(folder, files).join('\n') };
}

/** `inputs` are the bundled files, as the bundler names them. */
export function bundleNotices(inputs: readonly string[]): Notice[] {
  const folderOf = (file: string) => PACKAGE_FOLDER.exec(file)?.[0];
  const folders = new Set(inputs.toSorted().flatMap((file) => folderOf(file) ?? []));
  const filesOf = (folder: string) => inputs.filter((file) => folderOf(file) === folder).sort();
  return [...folders].map((folder) => packageNotice(folder, filesOf(folder)));
}

/** Packages with the same licence text share one copy of it. */
export function noticesText(notices: readonly Notice[]): string {
  const groups = new Map<string, { titles: Set<string>; text: string }>();
  for (const { title, text } of notices) {
    const key = text.replace(/\s/g, '');
    const titles = groups.get(key)?.titles ?? new Set();
    groups.set(key, { titles: titles.add(`==== ${title} ====\n`), text });
  }
  return [...groups.values()].map(({ titles, text }) => `\n${[...titles].join('')}\n${text}`).join('');
}

/** Returns the file that it has written. */
export function writeNotices(directory: string, notices: readonly Notice[]): string {
  const text = `This build of kts contains code from the following projects.\n${noticesText(notices)}`;
  return writeFile(path.join(directory, NOTICES), text);
}
