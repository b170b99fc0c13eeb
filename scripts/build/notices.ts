/** Collects the licences of the packages whose code a bundle contains. */
import fs from 'node:fs';
import path from 'node:path';
import { ROOT, readJson, writeFile } from './files.ts';

const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const COPYRIGHT_HEADER = /^\/\/ Copyright.*\n(?:\/\/.*\n)*/;

const read = (...names: string[]): string => fs.readFileSync(path.resolve(ROOT, ...names), 'utf8');

/** Returns the package's licence files or, if it has none, the distinct headers of its bundled files. */
function licenceTexts(folder: string, files: readonly string[]): string[] {
  const names = fs.readdirSync(path.resolve(ROOT, folder)).filter((name) => /^(?:licen[cs]e|notice)/i.test(name));
  if (names.length > 0) return names.map((name) => read(folder, name));
  // Some packages of the AWS SDK are published without the SDK's licence file.
  if (/@aws-sdk\/(?!core$)[^/]+$/.test(folder)) return licenceTexts('node_modules/@aws-sdk/core', []);
  const headers = new Set(files.flatMap((file) => COPYRIGHT_HEADER.exec(read(file))?.[0] ?? []));
  if (headers.size === 0) throw new Error(`${folder} has no licence text, so it cannot be bundled`);
  return [...headers].map((header) => header.replace(/^\/\/ ?/gm, ''));
}

/** `inputs` are the bundled files, as esbuild names them. Returns the file that it has written. */
export function writeNotices(directory: string, inputs: readonly string[]): string {
  const packages = Map.groupBy(inputs.toSorted(), (file) => PACKAGE_FOLDER.exec(file)?.[0]);
  const notices = [...packages].flatMap(([folder, files]) => {
    if (folder === undefined) return [];
    const { name, version, license } = readJson(folder, 'package.json');
    return { title: `==== ${name} ${version}, ${license} ====\n`, text: licenceTexts(folder, files).join('\n') };
  });
  // Packages with the same licence text share one copy of it.
  const groups = Map.groupBy(notices, ({ text }) => text.replace(/\s/g, ''));
  const sections = [...groups.values()].flatMap((group) => [group.map(({ title }) => title).join(''), group[0]!.text]);
  const text = ['This build of kts contains code from the following packages.\n', ...sections].join('\n');
  return writeFile(path.join(directory, 'THIRD-PARTY-NOTICES'), text);
}
