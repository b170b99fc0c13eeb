/** What a server and all its connections share: memory with its bounds, and who is told of what. */
import type { Logger } from '../../base/logger.ts';
import type { AnswersShared } from './answer-writer.ts';
import type { RequestMemory } from './request-memory.ts';
import type { ServerConnection } from './server-connection.ts';

export interface ConnectionShared extends AnswersShared {
  readonly maxRequestBytes: number;
  readonly memory: RequestMemory;
  /** That of clients who have not logged in, so that they hold up only each other. */
  readonly loginMemory: RequestMemory;
  /** What small requests are read into; empty again before the next read of any connection. */
  readonly scratch: Uint8Array;
  readonly logger: Logger;
  touched(connection: ServerConnection): void;
  /** A large frame has to wait because there is no memory for more of it. */
  crowded(): void;
  closed(connection: ServerConnection): void;
}
