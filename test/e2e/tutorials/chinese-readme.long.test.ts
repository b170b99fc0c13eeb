/** Runs the ZooKeeper, EFAK and Flume tutorials of README.zh-CN.md, with the files that the page shows. */
import { expect, it, onTestFinished } from 'vitest';
import { isolation } from '../../support/process-isolation.ts';
import { commandsOf, pageText } from '../packaging/support/typed-pages.ts';
import { Tutorial } from './tutorial.ts';

const isolated = isolation();
const PAGE = pageText('README.zh-CN.md');
const TUTORIALS = PAGE.slice(PAGE.indexOf('\n### 沿用现有教程'));
const INSTALL = 'kts shims --home /opt/module/kafka';

it.skipIf(isolated === undefined)('runs the tutorials of the Chinese README', { timeout: 150_000 }, async () => {
  if (isolated === undefined) return;
  const tutorial = new Tutorial(isolated);
  onTestFinished(() => tutorial.remove());
  tutorial.replacePath('/opt/module', 'module');
  tutorial.replacePath('/tmp/zookeeper', 'zookeeper-data');
  tutorial.replacePath('/tmp/kafka-logs', 'kafka-logs');
  await tutorial.replacePorts([2181, 9092, 8048]);
  // The first line of each file names its path.
  for (const [, name = '', text = ''] of TUTORIALS.matchAll(/^```properties\n# \/opt\/(\S+)\n([^`]*)/gm)) {
    tutorial.write(name, text);
  }
  const commands = commandsOf(TUTORIALS);
  const lines = commands.flatMap((command, i) => [
    `step ${i}`,
    command,
    'echo "exit $?"',
    ...(command === INSTALL ? ['pause installed'] : []),
  ]);
  tutorial.write('readme-commands.sh', lines.join('\n'));

  const [steps] = await Promise.all([
    tutorial.run('chinese-readme.sh', 140_000),
    // The sample files have the default ports and directories.
    tutorial.whenPaused('installed', async () => {
      tutorial.edit('module/kafka/conf/zoo_sample.cfg', {});
      tutorial.edit('module/kafka/config/server.properties', { listeners: 'PLAINTEXT://localhost:9092' });
    }),
  ]);
  const results = commands.map((command, i) => ({ command, output: steps.get(`${i}`) ?? [] }));
  expect(results.filter(({ output }) => output.at(-1) !== 'exit 0')).toEqual([]);
  const outputOf = (text: string) => results.find(({ command }) => command.includes(text))?.output.join('\n');
  expect(outputOf('zkServer.sh status')).toContain('Mode: standalone');
  expect(outputOf('--topic first --from-beginning')).toContain('你好，Kafka');
  expect(outputOf('ls /brokers/topics')).toMatch(/\[.*first.*\]/);
  expect(outputOf('jps')).toMatch(/ QuorumPeerMain$/m);
  expect(outputOf('jps')).toMatch(/ Kafka$/m);
  expect(outputOf('ke.sh status')).toContain(`:${tutorial.port(8048)}`);
  expect(outputOf('--topic app_log --from-beginning')).toContain('用户登录');
});
