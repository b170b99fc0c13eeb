/**
 * Preloads all the code of a node, which normally loads it lazily. Loading is slower from the sources than from the
 * build, and a simulation has no event-loop turn for it.
 */
import '../../src/broker/handlers/admin-apis.ts';
import '../../src/controller/handlers/controller-handlers.ts';
import '../../src/runtime/threads/messaging-thread.ts';
import '../../src/server/broker/broker-node.ts';
import '../../src/server/controller/controller-node.ts';
import '../../src/server/broker/coordinating-broker.ts';
import '../../src/server/broker/remote-store.ts';
import '../../src/server/quorum/clone-check.ts';
import '../../src/storage/cleaner/main-thread-cleaner.ts';
import '../../src/storage/recovery/old-segments.ts';
