/** Requests that brokers send about themselves: registration, heartbeats and producer id allocation. */
import { addressText } from '../../network/address.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type ExtendedRegistrationRequest,
  extendedHeartbeatRequest,
  extendedHeartbeatResponse,
  extendedProducerIdsRequest,
  extendedRegistrationRequest,
  extendedRegistrationResponse,
} from '../../protocol/extensions/replica-fields.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { allocateProducerIdsResponse } from '../../protocol/messages/allocate-producer-ids.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationResponse,
} from '../../protocol/messages/controller-registration.ts';
import { unregisterBrokerRequest, unregisterBrokerResponse } from '../../protocol/messages/unregister-broker.ts';
import {
  unregisterControllerRequest,
  unregisterControllerResponse,
} from '../../protocol/messages/unregister-controller.ts';
import { brokerHeartbeat } from '../brokers/heartbeat.ts';
import { allocateProducerIds } from '../brokers/producer-ids.ts';
import { registerBroker, registerController, unregisterBroker, unregisterController } from '../brokers/registration.ts';
import type { ControllerDeps } from './deps.ts';

type Deps = Pick<ControllerDeps, 'controller' | 'node'>;

const OK = { throttleTimeMs: 0, errorCode: ErrorCode.NONE } as const;

/** Logs each rejected process once, because a broker repeats its registration every second. */
function rejectionLogger({ controller, node }: Deps): (request: ExtendedRegistrationRequest, error: unknown) => void {
  const logged = new Map<number, string>();
  return ({ brokerId, incarnationId, listeners }, error) => {
    if (!(error instanceof KafkaError) || error.code === ErrorCode.NOT_CONTROLLER) return;
    if (logged.get(brokerId) === incarnationId) return;
    logged.set(brokerId, incarnationId);
    const where = listeners.map(addressText).join(', ');
    const previous = controller.image.brokers.get(brokerId)?.endpoints.map(addressText).join(', ');
    // A broker that restarts after a crash has to wait for its previous session to expire.
    const isRestart = error.code === ErrorCode.DUPLICATE_BROKER_REGISTRATION && previous === where;
    node?.logger[isRestart ? 'info' : 'warn'](
      `Rejected the registration of broker ${brokerId} at ${where}: ${error.message}`,
    );
  };
}

function registrationRow(deps: Deps): ApiRow {
  const logRejection = rejectionLogger(deps);
  return apiRow({
    request: extendedRegistrationRequest,
    response: extendedRegistrationResponse,
    handle: async (request) => {
      try {
        const reply = await deps.controller.submit('registerBroker', (context) => registerBroker(context, request));
        return { ...OK, brokerEpoch: reply.brokerEpoch };
      } catch (error) {
        logRejection(request, error);
        throw error;
      }
    },
    errorResponse: ({ reportsLogs }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      errorCode,
      brokerEpoch: -1,
      // Only a kts broker reads the reason.
      errorMessage: reportsLogs ? errorMessage : null,
    }),
  });
}

function heartbeatRow({ controller }: Deps): ApiRow {
  return apiRow({
    request: extendedHeartbeatRequest,
    response: extendedHeartbeatResponse,
    handle: async (request) => {
      const reply = await controller.submit('brokerHeartbeat', (context) => brokerHeartbeat(context, request));
      return { ...OK, ...reply, clusterTimeMs: controller.clusterTime.report(request.brokerId, request.timeMs) };
    },
    errorResponse: (_request, errorCode) => ({
      throttleTimeMs: 0,
      errorCode,
      isCaughtUp: false,
      isFenced: true,
      shouldShutDown: false,
    }),
  });
}

function unregisterRow({ controller }: Deps): ApiRow {
  return apiRow({
    request: unregisterBrokerRequest,
    response: unregisterBrokerResponse,
    handle: async (request) => {
      await controller.submit('unregisterBroker', (context) => unregisterBroker(context, request.brokerId));
      return { ...OK, errorMessage: '' };
    },
    errorResponse: (_request, errorCode, errorMessage) => ({ throttleTimeMs: 0, errorCode, errorMessage }),
  });
}

function producerIdsRow({ controller }: Deps): ApiRow {
  return apiRow({
    request: extendedProducerIdsRequest,
    response: allocateProducerIdsResponse,
    handle: async (request) => {
      const block = await controller.submit('getNextProducerIds', (context) =>
        allocateProducerIds(context, request.brokerId, request.brokerEpoch, request.minProducerId),
      );
      return { ...OK, producerIdStart: block.start, producerIdLen: block.size };
    },
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode, producerIdStart: 0, producerIdLen: 0 }),
  });
}

function controllerRegistrationRow({ controller }: Deps): ApiRow {
  return apiRow({
    request: controllerRegistrationRequest,
    response: controllerRegistrationResponse,
    handle: async (request) => {
      await controller.submit('registerController', (context) => registerController(context, request));
      return { ...OK, errorMessage: '' };
    },
    errorResponse: (_request, errorCode, errorMessage) => ({ throttleTimeMs: 0, errorCode, errorMessage }),
  });
}

function unregisterControllerRow({ controller }: Deps): ApiRow {
  return apiRow({
    request: unregisterControllerRequest,
    response: unregisterControllerResponse,
    handle: async (request) => {
      await controller.submit('unregisterController', (context) => unregisterController(context, request.controllerId));
      return { ...OK, errorMessage: '' };
    },
    errorResponse: (_request, errorCode, errorMessage) => ({ throttleTimeMs: 0, errorCode, errorMessage }),
  });
}

export function brokerRows(deps: Deps): ApiRow[] {
  return [
    registrationRow(deps),
    heartbeatRow(deps),
    unregisterRow(deps),
    producerIdsRow(deps),
    controllerRegistrationRow(deps),
    unregisterControllerRow(deps),
  ];
}
