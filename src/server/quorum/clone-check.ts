/**
 * Stops a controller that starts while another process runs with its identity, as one from a cloned disk does. The quorum
 * cannot tell them apart, so it would count the votes and the replicated offsets of both for one voter.
 */
import { KtsError } from '../../base/kts-error.ts';
import { ZERO_UUID } from '../../base/uuid.ts';
import { type Address, addressText } from '../../network/address.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import { ClientLink } from '../../network/client/client-link.ts';
import { LinkError, type NodeIdentity } from '../../network/client/link.ts';
import type { Runtime } from '../../runtime/runtime.ts';

/** A controller's host that is down delays the start by this long. */
const TIMEOUT_MS = 500;

interface CloneCheck {
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly identity: NodeIdentity;
}

/** Sends an ApiVersions request that is meant for the node with this identity. */
async function greet(
  address: Address,
  { runtime, security, identity }: CloneCheck,
): Promise<'accepted' | 'rejected' | 'failed'> {
  try {
    const link = await ClientLink.open({
      runtime,
      // ApiVersions needs no login.
      security: { ...security, authenticate: async () => 0 },
      address,
      expected: identity,
      clientId: `raft-client-${identity.nodeId}`,
      connectTimeoutMs: TIMEOUT_MS,
      requestTimeoutMs: TIMEOUT_MS,
      idleMs: -1,
    });
    link.close();
    return 'accepted';
  } catch (error) {
    return error instanceof LinkError && error.isOtherNode ? 'rejected' : 'failed';
  }
}

/** The controllers of Apache Kafka and of kts before 0.5.0 accept any identity, which proves nothing. */
async function hasIdentity(address: Address, check: CloneCheck): Promise<boolean> {
  if ((await greet(address, check)) !== 'accepted') return false;
  return (await greet(address, { ...check, identity: { ...check.identity, clusterId: ZERO_UUID } })) === 'rejected';
}

/** Must run before this node listens, because it would otherwise find itself. */
export async function rejectClone(controllers: readonly Address[], check: CloneCheck): Promise<void> {
  const matches = await Promise.all(controllers.map((address) => hasIdentity(address, check)));
  const original = controllers[matches.indexOf(true)];
  if (original === undefined) return;
  const { nodeId } = check.identity;
  throw new KtsError(`Controller ${nodeId} of this cluster is already running at ${addressText(original)}.`, {
    hint: 'To move that controller, stop it first. To add a controller, give it its own node.id and format an empty directory; do not copy a disk.',
  });
}
