/** The group APIs that several loads send, in the versions that both engines support. */
import {
  consumerGroupHeartbeatRequest,
  consumerGroupHeartbeatResponse,
} from '../../src/protocol/messages/consumer-group-heartbeat.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../src/protocol/messages/find-coordinator.ts';

export const FIND = { request: findCoordinatorRequest, response: findCoordinatorResponse, version: 4 };
export const CONSUMER_BEAT = {
  request: consumerGroupHeartbeatRequest,
  response: consumerGroupHeartbeatResponse,
  version: 1,
};
