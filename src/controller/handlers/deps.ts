/** Dependencies shared by the handlers of the controller listener. */
import type { Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { ClientQuotas } from '../../network/quotas/client-quotas.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import type { RaftClient } from '../../raft/raft-client.ts';
import type { Authorization } from '../../security/authorizer/authorization.ts';
import type { Controller } from '../controller.ts';

export interface OwnNode {
  readonly config: BrokerConfig;
  readonly logger: Logger;
}

export interface ControllerDeps {
  readonly controller: Controller;
  readonly raft: RaftClient;
  /** Absent if clients have no quotas. */
  readonly quotas?: ClientQuotas;
  /** Handlers check authorization before doing anything else. */
  readonly authorization: Authorization;
  /** The node whose configs DescribeConfigs returns and whose log levels can be altered. Null disables both. */
  readonly node: OwnNode | null;
}

/** Finds the row for an Envelope's inner request. Envelope's own row is excluded. */
export type RowLookup = (apiKey: number) => ApiRow | undefined;
