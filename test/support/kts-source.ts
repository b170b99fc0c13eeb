/**
 * The value of KTS_SOURCE for processes that tests start. It selects the build, which starts five times faster, unless
 * a source file is newer.
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';

const SETUP = path.resolve(import.meta.dirname, '../../scripts/setup.mjs');

export const KTS_SOURCE = spawnSync(process.execPath, [SETUP, 'built']).status === 0 ? '' : '1';
