/** Writes the figures of bench/results.json into the README and the docs. Run: node bench/publish.ts */
import fs from 'node:fs';
import path from 'node:path';
import { PAGES, RESULT_FILE, renderPage } from './harness/pages.ts';
import { readResults } from './harness/results.ts';

const ROOT = path.resolve(import.meta.dirname, '..');
const results = readResults(path.join(ROOT, RESULT_FILE));
// Render all pages first, so that an error leaves them consistent.
const rendered = PAGES.map((page) => path.join(ROOT, page)).map((file) => ({
  file,
  text: renderPage(fs.readFileSync(file, 'utf8'), results),
}));
for (const { file, text } of rendered) fs.writeFileSync(file, text);
