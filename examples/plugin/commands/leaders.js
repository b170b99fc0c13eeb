// The file's name is the command's name: kts leaders. kts provides both of the imported packages.
import { Args, Command } from '@oclif/core';
import { connect, connectionFlags } from 'kts/plugin';

export default class Leaders extends Command {
  static summary = 'count the partitions that each broker leads';
  static examples = [{ description: 'for one topic', command: 'kts leaders orders --profile production' }];
  static args = { topic: Args.string({ description: 'the topic (default: all topics)' }) };
  static flags = connectionFlags;
  static enableJsonFlag = true;

  async run() {
    const { args, flags } = await this.parse(Leaders);
    const client = await connect(flags);
    try {
      const names = args.topic ? [args.topic] : (await client.listTopics()).map(({ name }) => name);
      if (names.length === 0) this.logToStderr('the cluster has no topics that you can access');
      const partitions = (await client.describeTopics(names)).flatMap((topic) => topic.partitions);
      const counts = [...Map.groupBy(partitions, ({ leader }) => leader)].map(([broker, led]) => ({
        broker,
        partitions: led.length,
      }));
      for (const { broker, partitions } of counts) this.log(`broker ${broker ?? 'none'}: ${partitions}`);
      // With --json, oclif prints the result instead of the lines above.
      return counts;
    } finally {
      await client.close();
    }
  }
}
