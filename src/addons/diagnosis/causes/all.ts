/** All causes by name. The dashboard bundles them, so a definition must not import a check or a Node module. */
import { CLIENT_CAUSES } from './cluster/clients.ts';
import { NODE_CAUSES } from './cluster/nodes.ts';
import { REPLICATION_CAUSES } from './cluster/replication.ts';
import { RESILIENCE_CAUSES } from './cluster/resilience.ts';
import type { CauseIn, Definition } from './definition.ts';
import { FLOW_CAUSES } from './flows.ts';
import { MEMBER_CAUSES } from './groups/members.ts';
import { OFFSET_CAUSES } from './groups/offsets.ts';
import { PROGRESS_CAUSES } from './groups/progress.ts';
import { EARLY_DELETION_CAUSES, LATE_DELETION_CAUSES } from './logs/retention.ts';
import { COMPACTION_CAUSES, STRAY_CAUSES, TIERED_CAUSES } from './logs/storage.ts';
import { BACKUP_CAUSES, CONNECTOR_CAUSES, MIRROR_CAUSES } from './services.ts';
import { MEMORY_CAUSES } from './traffic/memory.ts';
import { PAYLOAD_CAUSES, PRODUCER_CAUSES } from './traffic/records.ts';
import { LEAK_CAUSES, TOPIC_CAUSES } from './traffic/usage.ts';

/** The type is spelled out, because an inferred one would lose the comments in the published declarations. */
export const CAUSES: typeof NODE_CAUSES &
  typeof REPLICATION_CAUSES &
  typeof CLIENT_CAUSES &
  typeof RESILIENCE_CAUSES &
  typeof PROGRESS_CAUSES &
  typeof MEMBER_CAUSES &
  typeof OFFSET_CAUSES &
  typeof EARLY_DELETION_CAUSES &
  typeof LATE_DELETION_CAUSES &
  typeof COMPACTION_CAUSES &
  typeof STRAY_CAUSES &
  typeof TIERED_CAUSES &
  typeof FLOW_CAUSES &
  typeof CONNECTOR_CAUSES &
  typeof MIRROR_CAUSES &
  typeof BACKUP_CAUSES &
  typeof PAYLOAD_CAUSES &
  typeof PRODUCER_CAUSES &
  typeof TOPIC_CAUSES &
  typeof MEMORY_CAUSES &
  typeof LEAK_CAUSES = {
  ...NODE_CAUSES,
  ...REPLICATION_CAUSES,
  ...CLIENT_CAUSES,
  ...RESILIENCE_CAUSES,
  ...PROGRESS_CAUSES,
  ...MEMBER_CAUSES,
  ...OFFSET_CAUSES,
  ...EARLY_DELETION_CAUSES,
  ...LATE_DELETION_CAUSES,
  ...COMPACTION_CAUSES,
  ...STRAY_CAUSES,
  ...TIERED_CAUSES,
  ...FLOW_CAUSES,
  ...CONNECTOR_CAUSES,
  ...MIRROR_CAUSES,
  ...BACKUP_CAUSES,
  ...PAYLOAD_CAUSES,
  ...PRODUCER_CAUSES,
  ...TOPIC_CAUSES,
  ...LEAK_CAUSES,
  ...MEMORY_CAUSES,
};

/** What is wrong, with the evidence. */
export type Cause = CauseIn<typeof CAUSES>;

/** The compiler cannot see that a cause's name selects the definition that takes its evidence. */
export const definitionOf = ({ cause }: Pick<Cause, 'cause'>) => CAUSES[cause] as unknown as Definition<Cause, unknown>;
