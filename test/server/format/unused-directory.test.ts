/** Distinguishes the leftovers of a killed cluster startup from directories that were used. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { formatDirectories } from '../../../src/server/format/format-directories.ts';
import { NO_FORMAT_OPTIONS } from '../../../src/server/format/format-options.ts';
import { forgetUnusedFormat } from '../../../src/server/format/unused-directory.ts';

it("removes a directory's format only if no node has run on it", () => {
  const home = mkdtempSync(join(tmpdir(), 'kts-unused-'));
  const data = join(home, 'data');
  const config = BrokerConfig.from(
    new Map([
      ['process.roles', 'broker,controller'],
      ['node.id', '1'],
      ['controller.listener.names', 'CONTROLLER'],
      ['listeners', 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0'],
      ['controller.quorum.bootstrap.servers', '127.0.0.1:1'],
      ['log.dirs', data],
    ]),
  );
  const format = (clusterId: string) =>
    formatDirectories(nodeRuntime, config, { ...NO_FORMAT_OPTIONS, clusterId, standalone: true }, () => undefined);
  try {
    forgetUnusedFormat(nodeFiles, data);
    format('first');
    expect(() => format('second')).toThrow('Invalid cluster.id');
    forgetUnusedFormat(nodeFiles, data);
    format('second');
    mkdirSync(join(data, 'orders-0'));
    writeFileSync(join(data, 'orders-0', 'partition.metadata'), '');
    forgetUnusedFormat(nodeFiles, data);
    expect(existsSync(join(data, 'meta.properties'))).toBe(true);
  } finally {
    rmSync(home, { recursive: true });
  }
});
