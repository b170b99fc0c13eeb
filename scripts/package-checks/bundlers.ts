/** Builds a service with each bundler's default settings, and runs the result without the packages. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ROOT, writeFile } from '../build/files.ts';
import { capture, check, expectMatch, fixture, run } from './harness.ts';
import { expectServed, project, runTool } from './project.ts';

/** kts-client is left out, because the package named kafkajs contains all of its files. */
const BUNDLED = ['kts', 'kafkajs'];
const ESBUILD = ['--bundle', '--platform=node', '--log-level=warning'];

const at = (...names: string[]): string => path.join(project, ...names);

/** Moves folders away while `body` runs. Moving the bundle would not do, because webpack records absolute paths. */
function without(folders: readonly string[], body: () => void): void {
  for (const folder of folders) fs.renameSync(at(folder), at(`${folder}-hidden`));
  try {
    body();
  } finally {
    for (const folder of folders) fs.renameSync(at(`${folder}-hidden`), at(folder));
  }
}

/** `bundle` builds an entry file into the folder `out`, and returns the name of the file to run. */
function checkBundler(title: string, bundle: (entry: string) => string, hidden = ['node_modules']): void {
  check(title, () => {
    for (const name of BUNDLED) {
      fs.rmSync(at('out'), { recursive: true, force: true });
      const file = bundle(`./${name}/main.mjs`);
      without(hidden, () => expectServed(at('out', file)));
    }
  });
}

function esbuild(entry: string, file: string, ...flags: string[]): string {
  runTool('esbuild', [entry, ...ESBUILD, `--outfile=out/${file}`, ...flags]);
  return file;
}

function webpack(entry: string): string {
  runTool('webpack', [entry, '--target=node', '--mode=production', '--output-path=out']);
  return 'main.js';
}

function vite(entry: string, config: object): string {
  writeFile(at('vite.config.mjs'), `export default ${JSON.stringify(config)};\n`);
  runTool('vite', ['build', '--ssr', entry, '--outDir=out']);
  return 'main.mjs';
}

/** Serves the built Next.js application on a free port, and prints the response of each route in its arguments. */
const NEXT_SERVER = `
  const app = require('next')({ dev: false });
  app.prepare().then(() => {
    const server = require('node:http').createServer(app.getRequestHandler()).listen(0, '127.0.0.1', async () => {
      const url = 'http://127.0.0.1:' + server.address().port + '/';
      for (const route of process.argv.slice(2)) console.log(await (await fetch(url + route)).text());
      process.exit();
    });
  });`;

function buildAndServeNext(...flags: string[]): void {
  for (const name of BUNDLED) {
    const route = `import { serve } from '../../${name}/service.mjs';\nexport const GET = async () => new Response(await serve());\n`;
    writeFile(at('app', name, 'route.js'), route);
  }
  runTool('next', ['build', ...flags]);
  const server = writeFile(at('next-server.cjs'), NEXT_SERVER);
  const packages = [...BUNDLED, 're2js', '@bufbuild', '@msgpack'].map((name) => `node_modules/${name}`);
  without(packages, () => {
    const { stdout, stderr } = capture(process.execPath, [server, ...BUNDLED], project);
    expectMatch(stdout + stderr, /^(?:✓.*\n)*served\nserved\n$/);
  });
}

export function checkBundlers(): void {
  checkBundler('esbuild, CommonJS', (entry) => esbuild(entry, 'main.cjs'));
  checkBundler('esbuild, CommonJS, minified', (entry) => esbuild(entry, 'main.cjs', '--minify'));
  checkBundler('esbuild, ES module', (entry) => esbuild(entry, 'main.mjs', '--format=esm'));
  checkBundler('esbuild, ES module, minified', (entry) => esbuild(entry, 'main.mjs', '--format=esm', '--minify'));
  checkBundler('webpack', webpack);
  checkBundler('Vite, which leaves packages external', (entry) => vite(entry, {}), []);
  checkBundler('Vite with noExternal', (entry) => vite(entry, { ssr: { noExternal: true } }));
  check('Next.js with Turbopack', () => buildAndServeNext());
  check('Next.js with webpack', () => buildAndServeNext('--webpack'));

  check('a bundle has one copy of the classes for import and require, and no broker', () => {
    const program = "import { Client } from 'kts/client';\nconsole.log(Client === require('kts/client').Client);\n";
    const file = at('out', esbuild(writeFile(at('mixed.js'), program), 'mixed.cjs'));
    expectMatch(run(process.execPath, [file]), /^true$/m);
    if (fs.readFileSync(file, 'utf8').includes('cleaner-worker')) throw new Error('the bundle contains the broker');
  });

  // The project itself lacks OpenTelemetry, so the other checks show that bundlers do not need it.
  check('a bundle emits spans', () => {
    for (const name of BUNDLED) {
      const args = [`${name}/traced.mjs`, ...ESBUILD, '--minify', '--outfile=out/traced.cjs'];
      runTool('esbuild', args, { NODE_PATH: path.join(ROOT, 'node_modules') });
      expectMatch(run(process.execPath, [at('out/traced.cjs')]), /CONSUMER,PRODUCER/);
    }
  });

  check('a bundled broker says how to mark it as external, and then starts', () => {
    const entry = writeFile(at('broker.mjs'), fixture('services/broker.mjs'));
    const start = (...flags: string[]) =>
      capture(process.execPath, [at('out', esbuild(entry, 'broker.cjs', ...flags))]);
    const bundled = start();
    expectMatch(bundled.stdout, /^failed: .*--external:kts/);
    expectMatch(bundled.stderr, /KtsWarning: .*--external:kts/);
    const external = start('--external:kts');
    expectMatch(external.stdout + external.stderr, /^started\n$/);
  });
}
