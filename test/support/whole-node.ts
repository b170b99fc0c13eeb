/**
 * All code of a node. A node loads its halves as it starts, and the rest behind that. Tests that import this file have the
 * code beforehand: it takes longer here than in the build, and a simulation has no turn of the loop for it.
 */
import '../../src/broker/handlers/admin-apis.ts';
import '../../src/controller/handlers/controller-handlers.ts';
import '../../src/runtime/messaging-thread.ts';
import '../../src/server/broker/broker-node.ts';
import '../../src/server/controller/controller-node.ts';
import '../../src/server/broker/coordinating-broker.ts';
import '../../src/storage/cleaner/main-thread-cleaner.ts';
import '../../src/storage/recovery/old-segments.ts';
