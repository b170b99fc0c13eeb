/** Encodes a client request that a broker forwards to the active controller, and decodes the response (KIP-590). */

import { addressBytes } from '../../base/ip-address.ts';
import type { PureSteps } from '../../base/steps.ts';
import type { RequestContext } from '../../network/server/handler.ts';
import { encodeMessage } from '../../protocol/codec.ts';
import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { decodeResponseInSteps } from '../../protocol/large-frames.ts';
import type { EnvelopeRequest, envelopeResponse } from '../../protocol/messages/envelope.ts';
import { defaultPrincipalData } from '../../protocol/messages/principal.ts';
import type { Decoded, Message } from '../../protocol/schema.ts';
import { type BrokerPolicy, encodeBrokerPolicy } from '../../security/authorizer/broker-policy.ts';
import type { Principal } from '../../security/principal.ts';

export const ENVELOPE_VERSION = 0;

export function sealEnvelope(context: RequestContext, policy?: BrokerPolicy): EnvelopeRequest {
  return {
    requestData: context.frame,
    requestPrincipal: principalBytes(context.principal, policy),
    clientHostAddress: Buffer.from(addressBytes(context.clientAddress)),
  };
}

/**
 * Decodes the controller's response to the client. An error of the envelope itself (the broker may not forward, or the
 * principal is unreadable) concerns only the two nodes and is not passed on.
 */
export function openEnvelope<Res extends Message>(
  envelope: Decoded<typeof envelopeResponse>,
  response: Res,
  apiVersion: number,
): PureSteps<Decoded<Res>> {
  const { errorCode, responseData } = envelope;
  if (errorCode !== ErrorCode.NONE || responseData === null) {
    const why = `the controller rejected the forwarded request: ${errorName(errorCode)}`;
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, why);
  }
  return decodeResponseInSteps(response, apiVersion, responseData) as PureSteps<Decoded<Res>>;
}

/** Encodes the principal as Kafka's brokers do: the version, then the message. */
function principalBytes({ type, name, tokenAuthenticated = false }: Principal, policy?: BrokerPolicy): Buffer {
  const version = Buffer.alloc(2);
  if (policy !== undefined) version.writeInt16BE(encodeBrokerPolicy(policy));
  const body = encodeMessage(defaultPrincipalData, 0, { type, name, tokenAuthenticated });
  return Buffer.concat([version, body]);
}
