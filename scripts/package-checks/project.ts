/** A project with the main package, both client packages and the tools that build and test a service. */
import path from 'node:path';
import process from 'node:process';
import { readJson, writeFile } from '../build/files.ts';
import { NPM_BEFORE } from '../foreign-programs.ts';
import { capture, fixture, INSTALL_FLAGS, run, tarballOf, work } from './harness.ts';

const TOOLS = {
  esbuild: readJson('package.json').devDependencies.esbuild,
  jest: '30.5.2',
  next: '16.5.3',
  react: '19.3.1',
  'react-dom': '19.3.1',
  vite: '8.4.6',
  webpack: '5.114.4',
  'webpack-cli': '8.0.0',
};

export const project: string = path.join(work, 'project');
/** The project has a folder for each, in which the programs import that package. */
export const PACKAGES = ['kts', 'kts-client', 'kafkajs'];

/** Changes a program's imports of kts to imports of another package. */
export function importing(name: string, program: string): string {
  if (name !== 'kafkajs') return program.replaceAll("'kts/", `'${name}/`);
  return program.replaceAll("'kts/kafkajs'", "'kafkajs'").replace(/'kts\/(\w+)'/g, "'kafkajs/$1.js'");
}

export function createProject(): void {
  writeFile(path.join(project, 'package.json'), JSON.stringify({ private: true, dependencies: TOOLS }));
  const tarballs = ['kts', 'kts-client', 'kts-kafkajs'].map(tarballOf);
  run('npm', ['install', ...INSTALL_FLAGS, NPM_BEFORE, ...tarballs], project);
  for (const name of PACKAGES) {
    for (const file of ['service.mjs', 'traced.mjs', 'stubs.mjs', 'stubs.cjs']) {
      writeFile(path.join(project, name, file), importing(name, fixture(`services/${file}`)));
    }
    writeFile(
      path.join(project, name, 'main.mjs'),
      "import { serve } from './service.mjs';\nserve().then(console.log);\n",
    );
  }
}

/** Runs one of the tools, and throws if it prints a warning. */
export function runTool(name: string, args: readonly string[], variables?: NodeJS.ProcessEnv): void {
  const { stdout, stderr } = capture(path.join(project, 'node_modules', '.bin', name), args, project, variables);
  const output = `${stdout}${stderr}`.replace(/.*No build cache found.*/, '');
  if (/warn|⚠ |\(!\)|^\[[A-Z_]+\]/im.test(output)) throw new Error(`${name} printed a warning:\n${output}`);
}

/** Throws unless the program prints only the service's result. */
export function expectServed(file: string): void {
  const { stdout, stderr } = capture(process.execPath, [file]);
  if (stdout + stderr !== 'served\n') throw new Error(`${file} printed:\n${stdout}${stderr}`);
}
