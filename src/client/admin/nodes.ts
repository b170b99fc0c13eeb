/** Adds and removes quorum voters, and unregisters nodes that no longer exist. */
import { api } from '../../network/api.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../../protocol/messages/add-raft-voter.ts';
import { removeRaftVoterRequest, removeRaftVoterResponse } from '../../protocol/messages/remove-raft-voter.ts';
import { unregisterBrokerRequest, unregisterBrokerResponse } from '../../protocol/messages/unregister-broker.ts';
import {
  unregisterControllerRequest,
  unregisterControllerResponse,
} from '../../protocol/messages/unregister-controller.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { throwOnError } from '../error-text.ts';

const ADD = api(addRaftVoterRequest, addRaftVoterResponse);
const REMOVE = api(removeRaftVoterRequest, removeRaftVoterResponse);
const BROKER = api(unregisterBrokerRequest, unregisterBrokerResponse);
const CONTROLLER = api(unregisterControllerRequest, unregisterControllerResponse);

export async function unregisterBroker(cluster: ClusterClient, brokerId: number): Promise<void> {
  const response = await cluster.call(BROKER, { brokerId }, { operation: 'unregisterBroker' });
  throwOnError(response.errorCode, response.errorMessage);
}

/** While a controller is registered, feature levels cannot exceed those that it supported. */
export async function unregisterController(cluster: ClusterClient, controllerId: number): Promise<void> {
  const response = await cluster.call(CONTROLLER, { controllerId }, { operation: 'unregisterController' });
  throwOnError(response.errorCode, response.errorMessage);
}

/** A controller listener: its name and address. */
export interface ControllerEndpoint {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** A voter of the metadata quorum, identified by its node id and the id of its metadata directory. */
export interface Voter {
  readonly id: number;
  readonly directoryId: string;
}

export async function addVoter(
  cluster: ClusterClient,
  { id, directoryId }: Voter,
  endpoints: readonly ControllerEndpoint[],
): Promise<void> {
  const { errorCode, errorMessage } = await cluster.call(
    ADD,
    {
      clusterId: null,
      timeoutMs: cluster.settings.requestTimeoutMs,
      voterId: id,
      voterDirectoryId: directoryId,
      listeners: endpoints,
    },
    { operation: 'addRaftVoter' },
  );
  throwOnError(errorCode, errorMessage);
}

export async function removeVoter(cluster: ClusterClient, { id, directoryId }: Voter): Promise<void> {
  const { errorCode, errorMessage } = await cluster.call(
    REMOVE,
    { clusterId: null, voterId: id, voterDirectoryId: directoryId },
    { operation: 'removeRaftVoter' },
  );
  throwOnError(errorCode, errorMessage);
}
