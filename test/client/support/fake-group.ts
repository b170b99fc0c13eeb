/** A classic group whose only member is the consumer of the test. */
import type { FakeCluster } from './fake-cluster.ts';

/** The coordinator of a one-member group. It fails commits with these codes, and accepts them afterwards. */
export function coordinate(cluster: FakeCluster, commitCodes: number[] = []): void {
  const { answers: results } = cluster;
  results.set('FindCoordinator', () => ({
    coordinators: [{ key: 'g', nodeId: 1, host: 'b1', port: 9092, errorCode: 0 }],
  }));
  results.set('JoinGroup', ({ body }) => {
    const [{ name, metadata }] = body.protocols;
    const members = [{ memberId: 'm', metadata }];
    return {
      errorCode: 0,
      generationId: 1,
      protocolType: 'consumer',
      protocolName: name,
      leader: 'm',
      memberId: 'm',
      members,
    };
  });
  results.set('SyncGroup', ({ body }) => ({ errorCode: 0, assignment: body.assignments[0].assignment }));
  results.set('Heartbeat', () => ({ errorCode: 0 }));
  results.set('LeaveGroup', () => ({ errorCode: 0, members: [] }));
  results.set('OffsetFetch', () => ({ groups: [{ groupId: 'g', errorCode: 0, topics: [] }] }));
  results.set('OffsetCommit', ({ body }) => {
    const errorCode = commitCodes.shift() ?? 0;
    // biome-ignore lint/suspicious/noExplicitAny: the topics of a decoded request
    const topics = body.topics.map((topic: any) => ({
      ...topic,
      // biome-ignore lint/suspicious/noExplicitAny: likewise its partitions
      partitions: topic.partitions.map(({ partitionIndex }: any) => ({ partitionIndex, errorCode })),
    }));
    return { topics };
  });
}
