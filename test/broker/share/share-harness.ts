/** A broker with one topic, which share groups read from the earliest offset. */
import { metadataRecord } from '../../../src/metadata/records.ts';
import { BrokerHarness, configRecord, type HarnessOptions, turn } from '../harness.ts';
import { ShareMember } from './share-member.ts';

const GROUP = 32;

export async function startShareHarness(
  configs: Readonly<Record<string, string>> = {},
  options: HarnessOptions = {},
): Promise<BrokerHarness> {
  const harness = (await BrokerHarness.start(options)).withTopics({ t: {} });
  const own = { 'share.auto.offset.reset': 'earliest', ...configs };
  harness.apply(
    metadataRecord('featureLevel', 0, { name: 'share.version', featureLevel: 2 }),
    ...Object.entries(own).map(([key, value]) => configRecord(GROUP, 'g', key, value)),
  );
  return harness;
}

/** Loads the state of group `g` with a first member, so that later fetches get records without waiting. */
export async function loadGroup(harness: BrokerHarness): Promise<void> {
  await new ShareMember(harness, 'first').fetch({ maxRecords: 1, maxBytes: 1 });
  await turn();
}
