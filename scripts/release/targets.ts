/** The systems for which kts is built as one executable. */
import path from 'node:path';
import process from 'node:process';
import { KTS_VERSION } from '../../src/base/versions.ts';
import { ROOT } from './npm-packages.ts';

export interface Target {
  readonly platform: string;
  readonly arch: string;
  /** The wheel's platform tag, which states the oldest system that Node.js supports. */
  readonly wheelTag: string;
}

export const TARGETS: Readonly<Record<string, Target>> = {
  'linux-x64': { platform: 'linux', arch: 'x64', wheelTag: 'manylinux_2_28_x86_64' },
  'linux-arm64': { platform: 'linux', arch: 'arm64', wheelTag: 'manylinux_2_28_aarch64' },
  'win-x64': { platform: 'win32', arch: 'x64', wheelTag: 'win_amd64' },
  'darwin-arm64': { platform: 'darwin', arch: 'arm64', wheelTag: 'macosx_14_0_arm64' },
};
export const HOST: string = `${process.platform.replace('win32', 'win')}-${process.arch}`;
export const RELEASE: string = path.join(ROOT, 'release');

/** Returns the error message. `others` are the further arguments that the command accepts. */
export function unknownTarget(name: string, others: readonly string[]): string {
  // See "Platform support" in https://nodejs.org/api/single-executable-applications.html.
  if (name === 'darwin-x64') return 'Node.js does not support single executables on Intel Macs; use the npm package';
  return `unknown target '${name}'; use any of ${[...Object.keys(TARGETS), ...others].join(', ')}`;
}

export function wheelFile(project: string, { wheelTag }: Target): string {
  return `${project.toLowerCase().replace(/[-_.]+/g, '_')}-${KTS_VERSION}-py3-none-${wheelTag}.whl`;
}
