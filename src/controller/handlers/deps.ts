/** What the handlers of the controller listener share. */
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
  /** Absent: clients have no quotas. */
  readonly quotas?: ClientQuotas;
  /** Who may do what. Handlers ask it before they do anything. */
  readonly authorization: Authorization;
  /** Whose configs DescribeConfigs tells, and whose log levels can be altered; null leaves both out. */
  readonly node: OwnNode | null;
}

/** The rows to which Envelope passes the inner request: all but its own. */
export type RowLookup = (apiKey: number) => ApiRow | undefined;
