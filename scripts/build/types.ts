/**
 * Writes the type declarations. They exist once, as CommonJS: an ES module can import those, whereas a CommonJS program
 * with `module: node16` accepts no others.
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { ROOT, writeFile } from './files.ts';

const RELATIVE_IMPORT = /(['"])(\.{1,2}\/[^'"]+)\.[jt]s\1/g;

const SCHEMA_IMPORT = /import\(("[^"]*\/schema\.[jt]s")\)(?=\.)/g;

/** The types of the protocol's messages consist mostly of deep indentation and of one repeated `import()`. */
function shortened(text: string): string {
  const indented = text.replace(/^(?: {4})+/gm, (spaces) => '\t'.repeat(spaces.length / 4));
  const [first] = indented.matchAll(SCHEMA_IMPORT);
  return first === undefined
    ? indented
    : `${indented.replaceAll(`${first[0]}.`, '_schema.')}import type * as _schema from ${first[1]};\n`;
}

/** Copies the declarations that are reachable from the entry points. The compiler emits one for every source file. */
function copyReachable(from: string, to: string, entries: readonly string[]): void {
  const names = new Set(entries.map((name) => path.join('entry', name)));
  for (const name of names) {
    const text = fs.readFileSync(path.join(from, `${name}.d.ts`), 'utf8');
    for (const [, , imported] of text.matchAll(RELATIVE_IMPORT)) names.add(path.join(path.dirname(name), imported!));
    writeFile(path.join(to, `${name}.d.cts`), shortened(text).replace(RELATIVE_IMPORT, '$1$2.cjs$1'));
  }
}

export function buildTypes(directory: string, entries: readonly string[]): void {
  const compiler = path.join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  const emitted = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-types-'));
  try {
    execFileSync(process.execPath, [compiler, '-p', 'tsconfig.types.json', '--outDir', emitted], {
      cwd: ROOT,
      stdio: 'inherit',
    });
    fs.rmSync(directory, { recursive: true, force: true });
    copyReachable(emitted, directory, entries);
  } finally {
    fs.rmSync(emitted, { recursive: true });
  }
  for (const name of entries) {
    const asDefault =
      name === 'kafkajs' ? "import * as kafkajs from './kafkajs-api.cjs';\nexport default kafkajs;\n" : '';
    writeFile(path.join(directory, 'entry', `${name}.d.ts`), `export * from './${name}.cjs';\n${asDefault}`);
  }
}
