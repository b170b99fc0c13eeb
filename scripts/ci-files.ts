/** `npm run test:files -- short|rest SUITE`: prints a suite's files in CI's short level, or the rest of the suite. */
import process from 'node:process';
import { type Suite, selectFiles, shortLevelFiles, testFiles } from '../test/support/suites.ts';

const [part, suite] = process.argv.slice(2);
const files = selectFiles(testFiles(), suite as Suite, []).sort();
if ((part !== 'short' && part !== 'rest') || files.length === 0) {
  console.error('usage: npm run test:files -- short|rest long|browser|conformance');
  process.exit(2);
}
const short = new Set(shortLevelFiles());
console.log(files.filter((file) => short.has(file) === (part === 'short')).join('\n'));
