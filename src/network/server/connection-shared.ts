/** What a server shares with all its connections: bounded memory, and callbacks to the server. */

import type { Clock } from '../../runtime/runtime.ts';
import type { ClientTraffic } from './client-traffic.ts';
import type { FairMemory } from './fair-memory.ts';
import type { RejectionLog } from './rejection-log.ts';
import type { ResponseWriterShared } from './response-writer.ts';
import type { ServerConnection } from './server-connection.ts';
import type { YieldedConnections } from './yielded-connections.ts';

/** The accounts are separate, so that a client that stalls within a frame delays no small request. */
export interface RequestMemory {
  /** For complete requests that await their response. */
  readonly requests: FairMemory;
  /** For larger frames that are arriving, or waiting to become requests. */
  readonly arriving: FairMemory;
  /** Replaces `arriving` for unauthenticated clients, so that they can delay only each other. */
  readonly logins: FairMemory;
}

export interface ConnectionShared extends ResponseWriterShared {
  readonly maxRequestBytes: number;
  readonly memory: RequestMemory;
  /** The buffer that small requests are read into. It is emptied before the next read on any connection. */
  readonly scratch: Uint8Array;
  readonly rejections: RejectionLog | undefined;
  readonly traffic: ClientTraffic;
  readonly clock: Clock;
  readonly yielded: YieldedConnections;
  /** The connection that was read last. */
  lastRead: ServerConnection | null;
  /** Called when a connection's user or client id has changed. */
  identified(connection: ServerConnection): void;
  touched(connection: ServerConnection): void;
  /** Called when a large frame does not fit its application's share. */
  crowded(): void;
  closed(connection: ServerConnection): void;
}
