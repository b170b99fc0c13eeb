/** What a container's node finds out by itself: where its data is, whose configuration lies there, where it listens. */
import { describe, expect, it } from 'vitest';
import { imageDataDirectory } from '../../../src/commands/server-start/image-data-directory.ts';
import { mountedConfig } from '../../../src/console/image/mounted-config.ts';
import { addressOf } from '../../../src/console/image/node-address.ts';

const STAT = { size: 0, modifiedMs: 0, isDirectory: true };

/** A container with these files, and volumes at these paths. */
function container(there: readonly string[], mounts: readonly string[] = [], content = '') {
  const mountinfo = mounts.map((path, i) => `${i} 1 0:1 / ${path} rw - ext4 /dev/sda rw\n`).join('');
  return {
    statSync: (path: string) => (there.includes(path) ? STAT : null),
    readFileSync: (path: string) => Buffer.from(path === '/proc/self/mountinfo' ? mountinfo : content),
  };
}

describe('the data of a container', () => {
  it.each([
    ['in the folder of the image', [], '/var/lib/kts'],
    ["in Bitnami's volume", ['/bitnami/kafka'], '/bitnami/kafka/data'],
    ["in Apache's or Confluent's", ['/proc', '/var/lib/kts', '/var/lib/kafka/data'], '/var/lib/kafka/data'],
    ["in wurstmeister's", ['/kafka'], '/kafka/kafka-logs'],
  ])('is %s', (_, mounts, directory) => {
    expect(imageDataDirectory(container(['/var/lib/kts'], mounts))).toBe(directory);
  });

  it('stays where it is, whatever is mounted later', () => {
    const there = ['/var/lib/kts', '/var/lib/kts/meta.properties'];
    expect(imageDataDirectory(container(there, ['/bitnami/kafka']))).toBe('/var/lib/kts');
  });

  it('is left to others outside of the image', () => {
    expect(imageDataDirectory(container([]))).toBeUndefined();
  });
});

describe('a server.properties that was mounted', () => {
  it('counts where another image looks for one', () => {
    const path = '/mnt/shared/config/server.properties';
    expect(mountedConfig(container([path], [], 'node.id=4\n'))).toEqual({
      path,
      properties: new Map([['node.id', '4']]),
    });
  });

  it("is told from the image's own", () => {
    const path = '/opt/kafka/config/server.properties';
    expect(mountedConfig(container([path]))).toBeUndefined();
    expect(mountedConfig(container([path], [path]))?.path).toBe(path);
  });
});

describe("the address of a container's node", () => {
  const of = (listeners: string, rest: Record<string, string> = {}) =>
    addressOf(new Map(Object.entries({ listeners, ...rest })));

  it('is that of the listener for brokers, and never that of the controller beside them', () => {
    const names = { 'controller.listener.names': 'CTRL', 'inter.broker.listener.name': 'inner' };
    const expected = { address: 'localhost:9095', isController: false };
    expect(of('CTRL://:9093,OUTER://0.0.0.0:9094,INNER://:9095', names)).toMatchObject(expected);
    expect(of('CONTROLLER://:9093,PLAINTEXT://queue:9092')).toMatchObject({
      address: 'queue:9092',
      isController: false,
    });
  });

  it('is the controller where there is no broker', () => {
    expect(of('CONTROLLER://:9093')).toMatchObject({ address: 'localhost:9093', isController: true });
  });

  it('is the usual one where nothing is said', () => {
    expect(addressOf(new Map())).toMatchObject({ address: 'localhost:9092', isController: false });
  });

  it('prefers a plaintext listener for the health check', () => {
    const properties = new Map([
      ['listeners', 'PLAINTEXT://:9092,SSL://:9094'],
      ['security.inter.broker.protocol', 'SSL'],
    ]);
    expect([addressOf(properties).listener, addressOf(properties, true).listener]).toEqual(['SSL', 'PLAINTEXT']);
  });
});
