// Runs the conformance tests, or only installs the programs that they need.
//
//   node scripts/conformance.mjs [vitest arguments]
//   node scripts/conformance.mjs --fetch [FILE...]
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';
import { selectFiles, testFiles } from '../test/support/suites.ts';
import { installPrograms } from './conformance-programs.ts';

process.chdir(path.dirname(import.meta.dirname));
if (process.argv[2] === '--fetch') installPrograms(selectFiles(testFiles(), 'conformance', process.argv.slice(3)), {});
else {
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--mode=conformance', ...process.argv.slice(2)];
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
}
