import { expect, it } from 'vitest';
import { LOST_DIR } from '../../../src/base/uuid.ts';
import { leaderAndIsrChanges, partitionsWhere } from '../../../src/controller/partitions/leadership.ts';
import { LogReports } from '../../../src/controller/partitions/log-reports.ts';
import type { PartitionImage } from '../../../src/metadata/image.ts';
import { partitionToRecord } from '../../../src/metadata/partition.ts';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { configRecord } from '../../../src/metadata/snapshot-records.ts';
import { imageOf } from '../../metadata/support.ts';
import { directoryOf, Harness } from '../harness.ts';

const USUAL: PartitionImage = {
  partitionId: 0,
  replicas: [1, 2, 3],
  directories: [directoryOf(1), directoryOf(2), directoryOf(3)],
  isr: [1, 2],
  elr: [],
  lastKnownElr: [],
  adding: [],
  removing: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 0,
  partitionEpoch: 0,
  isrExpansionEpoch: 0,
};

/** Each state differs from the previous one in one field. */
const STEPS: readonly Partial<PartitionImage>[] = [
  {},
  { leader: 2 },
  { leader: 1 },
  { removing: [3] },
  { adding: [2] },
  { removing: [] },
  { adding: [] },
  { directories: [directoryOf(1), LOST_DIR, directoryOf(3)] },
  { isr: [1] },
  { leaderRecoveryState: 1 },
  { lastKnownElr: [3] },
  { elr: [3] },
];

it('builds the same changes for many partitions together as for each one alone', async () => {
  const harness = await Harness.started();
  await harness.join(1, 2, 3);
  const { config } = harness.controller;
  const states: PartitionImage[] = [];
  for (const step of STEPS) states.push({ ...(states.at(-1) ?? USUAL), ...step });
  // Neighbouring topics differ in one config, and the first partition of each is like the last of the previous one.
  const topics = ['1 false', '2 false', '2 true', '1 true'].flatMap((settings, index) => {
    const [minIsr = '', unclean = ''] = settings.split(' ');
    const [name, topicId] = [`t${index}`, directoryOf(index, 9)];
    const partitions = [{ ...USUAL, isr: [1] }, ...states, { ...USUAL, isr: [1] }];
    return [
      metadataRecord('topic', 0, { name, topicId }),
      configRecord(2, name, 'min.insync.replicas', minIsr),
      configRecord(2, name, 'unclean.leader.election.enable', unclean),
      ...partitions.map((partition, partitionId) => partitionToRecord(topicId, { ...partition, partitionId }, 33)),
    ];
  });
  const image = imageOf(topics, harness.controller.image);
  const all = partitionsWhere(image, () => true);
  const context = { image, config, logReports: new LogReports() };
  const acrossTopics = all.toSorted((a, b) => a.partition.partitionId - b.partition.partitionId);
  for (const partitions of [all, acrossTopics]) {
    for (const change of [{ brokerToRemove: 1 }, { brokerWithUncleanShutdown: 1 }, { brokerToAdd: 3 }]) {
      const alone = partitions.flatMap((one) => leaderAndIsrChanges(context, change, [one]));
      expect(alone).not.toEqual([]);
      expect(leaderAndIsrChanges(context, change, partitions)).toEqual(alone);
    }
  }
});
