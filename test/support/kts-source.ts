/**
 * The value of KTS_SOURCE for processes that tests start. It selects the build, which starts five times faster, unless
 * a source file is newer.
 */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';

const SETUP = path.resolve(import.meta.dirname, '../../scripts/setup.mjs');

export const KTS_SOURCE = spawnSync(process.execPath, [SETUP, 'built']).status === 0 ? '' : '1';

/** For a process that does not inherit the environment. Without the shared cache, it would compile its code again. */
export const KTS_VARIABLES = { KTS_SOURCE, NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? '' };
