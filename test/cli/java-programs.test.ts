import { describe, expect, it } from 'vitest';
import { toolOfClass } from '../../src/cli/java-classes.ts';
import { javaProgram } from '../../src/cli/java-programs.ts';
import { COMMANDS } from '../../src/commands/table.ts';

describe('javaProgram', () => {
  it.each([
    ['connect-plugin-path.sh', 'kts connect'],
    ['bin/kafka-mirror-maker.sh', 'kts copy'],
    ['kafka.tools.MirrorMaker', 'kts copy'],
    ['trogdor.sh', 'kts producer-perf-test'],
    ['kafka.tools.JmxTool', 'kts.metrics.port'],
  ])('says what to use instead of %s', (name, instead) => {
    expect(javaProgram(name)?.instead).toContain(instead);
  });

  it('names only commands that exist, and hides none', () => {
    for (const name of ['connect-plugin-path', 'kafka-mirror-maker', 'trogdor', 'jmx']) {
      expect(Object.hasOwn(COMMANDS, name)).toBe(false);
      const named = javaProgram(name)?.instead.matchAll(/kts ([a-z][a-z0-9-]+)/g) ?? [];
      for (const [, command] of named) expect(COMMANDS).toHaveProperty([command as string]);
    }
    expect(javaProgram('topics')).toBeUndefined();
  });
});

describe('the classes of Kafka 4.4', () => {
  it.each([
    ['org.apache.kafka.tools.VerifiableProducer', 'verifiable-producer'],
    ['org.apache.kafka.tools.VerifiableConsumer', 'verifiable-consumer'],
    ['org.apache.kafka.tools.VerifiableShareConsumer', 'verifiable-share-consumer'],
    ['org.apache.kafka.tools.ShareConsumerPerformance', 'share-consumer-perf-test'],
    ['org.apache.kafka.tools.consumer.ConsoleShareConsumer', 'console-share-consumer'],
    ['org.apache.kafka.tools.EndToEndLatency', 'e2e-latency'],
  ])('%s is a command', (name, tool) => {
    expect(toolOfClass(name)).toBe(tool);
    expect(COMMANDS).toHaveProperty([tool]);
  });
});
