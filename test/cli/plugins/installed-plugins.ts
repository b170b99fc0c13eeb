/** Installs plugins as npm would, and runs the executable with them. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { KTS_VARIABLES } from '../../support/kts-source.ts';

export const ROOT = path.resolve(import.meta.dirname, '../../..');

export function write(file: string, content: string | object): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content));
}

export function installPlugin(
  directory: string,
  name: string,
  oclif: object | undefined,
  files: Readonly<Record<string, string>>,
): void {
  const root = path.join(directory, 'node_modules', name);
  write(path.join(root, 'package.json'), { name, version: '1.0.0', oclif });
  for (const [file, text] of Object.entries(files)) write(path.join(root, file), text);
}

export function runExecutable(home: string, line: string, env: NodeJS.ProcessEnv = {}) {
  const base = { ...KTS_VARIABLES, XDG_DATA_HOME: home, XDG_CONFIG_HOME: home };
  const args = [path.join(ROOT, 'bin', 'kts.js'), ...line.split(' ')];
  return new Promise<{ exitCode: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(process.execPath, args, { env: { ...base, ...env }, cwd: home }, (error, stdout, stderr) =>
      resolve({ exitCode: error?.code ?? 0, stdout, stderr }),
    );
  });
}
