/** AlterReplicaLogDirs (API key 34). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, string, struct } from '../schema.ts';

export const alterReplicaLogDirsRequest = request('AlterReplicaLogDirs', {
  dirs: array(
    struct('AlterReplicaLogDir', {
      path: string('0+', { mapKey: true }),
      topics: array(
        struct('AlterReplicaLogDirTopic', {
          name: string('0+', { mapKey: true, entityType: 'topicName' }),
          partitions: array('int32', '0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
export type AlterReplicaLogDirsRequest = Decoded<typeof alterReplicaLogDirsRequest>;

export const alterReplicaLogDirsResponse = response('AlterReplicaLogDirs', {
  throttleTimeMs: int32('0+'),
  results: array(
    struct('AlterReplicaLogDirTopicResult', {
      topicName: string('0+', { entityType: 'topicName' }),
      partitions: array(
        struct('AlterReplicaLogDirPartitionResult', {
          partitionIndex: int32('0+'),
          errorCode: int16('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
