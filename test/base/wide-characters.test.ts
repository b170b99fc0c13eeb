import { expect, it } from 'vitest';
import { tidyOldProperties } from '../../src/addons/zookeeper/config/copied-properties.ts';
import { BrokerConfig } from '../../src/config/broker-config.ts';
import { parseProperties } from '../../src/config/sources/properties.ts';
import { runTool } from '../support/run-tool.ts';

const HINT = "'：' is a full-width character; type ':' instead";

it('names a full-width colon in an address on the command line', async () => {
  const { stderr, exitCode } = await runTool(['topics', '--list', '--bootstrap-server', 'localhost：9092']);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(HINT)]);
});

it.each(['topics --list', 'consumer-groups --list', 'console-producer --topic t', 'console-consumer --topic t'])(
  'names it in strict mode too: %s',
  async (line) => {
    const { stderr } = await runTool([...line.split(' '), '--bootstrap-server', 'localhost：9092'], { mode: 'strict' });
    expect(stderr).toContain(HINT);
  },
);

it.each(['listeners=PLAINTEXT://localhost：9092', 'controller.quorum.voters=1@localhost：9093', 'num.io.threads=8：'])(
  'names it in a file that was saved as UTF-8: %s',
  (line) => {
    const file = `process.roles=broker\nnode.id=2\ncontroller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@localhost:9093\n${line}\n`;
    expect(() => BrokerConfig.from(parseProperties(Buffer.from(file)))).toThrow(
      expect.objectContaining({ hint: HINT }),
    );
  },
);

it.each(['delete.topic.enable：false', 'delete.topic.enable＝false'])('reads %s in a ZooKeeper-era file', (line) => {
  expect([...tidyOldProperties(parseProperties(Buffer.from(line))).properties]).toEqual([
    ['delete.topic.enable', 'false'],
  ]);
});
