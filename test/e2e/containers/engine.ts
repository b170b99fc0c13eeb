/**
 * Provides a container engine with the image in it. That is the engine that `docker` reaches, or else a temporary Podman
 * that contacts no registry.
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { buildImage } from '../../../scripts/release/image-tool.ts';
import { aptInstall, condaInstall, installed, need, output, run, works } from '../platforms/programs.ts';
import { buildNodeImage, buildSeaweedImage } from './substitutes.ts';

const IMAGE = `kts-check-${process.pid}`;
const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** These settings also work inside another container, where cgroups and ulimits cannot be changed. */
const podmanSettings = (store: string) => ({
  CONTAINERS_STORAGE_CONF: `[storage]
driver = "overlay"
graphroot = "${store}/images"
runroot = "${store}/run"
[storage.options.overlay]
skip_mount_home = "true"`,
  CONTAINERS_CONF: `[containers]
cgroups = "disabled"
default_ulimits = []
[engine]
runtime = "crun"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "${store}/tmp"
[network]
network_backend = "netavark"
network_config_dir = "${store}/networks"`,
});

/** Returns the arguments that precede a command to run it beside the engine. */
function useRunningEngine(): string[] {
  if (process.env['KTS_TEST_IMAGE']) return [];
  if (buildImage('docker', IMAGE) !== 0) throw new Error('docker could not build the image');
  process.once('exit', () => works('docker', 'rmi', IMAGE));
  return [];
}

function setUpPodman(): string[] {
  const what = 'a running Docker or Podman, or root on Debian or Ubuntu to set up Podman';
  need(works('unshare', ...NAMESPACES, 'true') && works('apt-get', '--version'), what);
  need(!process.env['KTS_TEST_IMAGE'], 'the running engine that has KTS_TEST_IMAGE');
  aptInstall('podman', 'crun', 'buildah', 'netavark', 'aardvark-dns', 'iptables', 'iproute2');
  condaInstall(['docker'], ['docker-cli']);
  const store = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-podman-'));
  process.once('exit', () => fs.rmSync(store, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(podmanSettings(store))) {
    process.env[name] = path.join(store, name);
    fs.writeFileSync(path.join(store, name), text);
  }
  process.env['BUILDAH_ISOLATION'] = 'chroot';
  const prefix = ['unshare', ...NAMESPACES, 'sh', path.join(import.meta.dirname, 'podman.sh'), store];
  installed('Podman', () => {
    const base = buildNodeImage();
    buildSeaweedImage(base);
    output('unshare', [...prefix.slice(1), 'podman', 'run', '--rm', base, 'true']);
  });
  if (buildImage('buildah', IMAGE) !== 0) throw new Error('buildah could not build the image');
  return prefix;
}

let prefix: string[] | undefined;

/** Finds or sets up the engine and builds the image, once per process. KTS_TEST_IMAGE names an image to use instead. */
export function prepareEngine(): readonly string[] {
  need(process.platform !== 'win32', 'Linux or macOS');
  prefix ??= works('docker', 'info') ? useRunningEngine() : setUpPodman();
  return prefix;
}

/** Runs a command for which `docker` works and KTS_TEST_IMAGE names the image. The command may have no network. */
export function runWithEngine(command: readonly string[]): void {
  const [program, ...args] = [...prepareEngine(), ...command];
  run(program as string, args, { env: { ...process.env, KTS_TEST_IMAGE: process.env['KTS_TEST_IMAGE'] || IMAGE } });
}
