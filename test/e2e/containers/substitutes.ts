/** Builds equivalents of the registry images that the tests need, from the packages of Debian, npm and conda-forge. */
import fs from 'node:fs';
import process from 'node:process';
import { cached, fetchNode, fetchPackage } from '../../../scripts/release/npm-packages.ts';
import { aptInstall, condaInstall, debianMirror, output } from '../platforms/programs.ts';

const NODE_IMAGE = `docker.io/library/node:${process.versions.node}-slim`;
const buildah = (...args: string[]) => output('buildah', args).trim();

function installDebianWithNode(root: string): void {
  aptInstall('debootstrap');
  fs.chmodSync(root, 0o755);
  output('debootstrap', ['--variant=minbase', '--include=libstdc++6,libatomic1', 'bookworm', root, debianMirror()]);
  output('chroot', [root, 'sh', '-c', 'apt-get clean && useradd --create-home --uid 1000 --user-group node']);
  fs.copyFileSync(fetchNode(process.versions.node, 'linux', process.arch), `${root}/usr/local/bin/node`);
  fs.cpSync(fetchPackage('npm', '11.21.3'), `${root}/usr/local/lib/node_modules/npm`, { recursive: true });
  for (const file of ['', '/bin/npm-cli.js']) fs.chmodSync(`${root}/usr/local/lib/node_modules/npm${file}`, 0o755);
  fs.symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', `${root}/usr/local/bin/npm`);
}

/** Returns the image's name. */
export function buildNodeImage(): string {
  const container = buildah('from', 'scratch');
  buildah('add', container, cached(`debian+node@${process.versions.node}`, installDebianWithNode), '/');
  // A package mirror may have a private CA.
  buildah('add', container, '/etc/ssl/certs/ca-certificates.crt', '/usr/local/ca.crt');
  const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  buildah('config', '--env', path, '--env', 'NODE_EXTRA_CA_CERTS=/usr/local/ca.crt', container);
  buildah('commit', '--format', 'docker', '--rm', container, NODE_IMAGE);
  return NODE_IMAGE;
}

/** The original is based on Alpine, so its `wget` is BusyBox's. */
export function buildSeaweedImage(base: string): void {
  const name = /image: (.*seaweedfs.*)/.exec(fs.readFileSync('deploy/compose/tiered-storage.yaml', 'utf8'))?.[1];
  condaInstall(['weed'], ['seaweedfs']);
  aptInstall('busybox');
  const container = buildah('from', '--pull-never', base);
  buildah('add', container, fs.realpathSync(output('which', ['weed']).trim()), '/usr/bin/weed');
  buildah('add', container, '/bin/busybox', '/usr/bin/wget');
  buildah('commit', '--format', 'docker', '--rm', container, `docker.io/${name}`);
}
