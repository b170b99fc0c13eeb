/** The controller listener's API rows, tested through the codec. */

import { beforeEach, describe, expect, it } from 'vitest';
import { createLogger, type Logger } from '../../../src/base/logger.ts';
import { BrokerConfig } from '../../../src/config/broker-config.ts';
import { controllerHandlers } from '../../../src/controller/handlers/controller-handlers.ts';
import { type ApiRow, DeferredResponse, type RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { deleteTopicsRequest } from '../../../src/protocol/messages/delete-topics.ts';
import { describeClusterRequest } from '../../../src/protocol/messages/describe-cluster.ts';
import { describeConfigsRequest } from '../../../src/protocol/messages/describe-configs.ts';
import { describeDelegationTokenRequest } from '../../../src/protocol/messages/describe-delegation-token.ts';
import { describeQuorumRequest } from '../../../src/protocol/messages/describe-quorum.ts';
import {
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
} from '../../../src/protocol/messages/describe-user-scram-credentials.ts';
import { envelopeRequest, type envelopeResponse } from '../../../src/protocol/messages/envelope.ts';
import { incrementalAlterConfigsRequest } from '../../../src/protocol/messages/incremental-alter-configs.ts';
import { defaultPrincipalData } from '../../../src/protocol/messages/principal.ts';
import { updateFeaturesRequest } from '../../../src/protocol/messages/update-features.ts';
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts';
import { Operation } from '../../../src/security/authorizer/acl.ts';
import { type Action, ALLOW_ALL, Authorization } from '../../../src/security/authorizer/authorization.ts';
import { Harness } from '../harness.ts';

async function started(
  authorization = ALLOW_ALL,
): Promise<{ readonly harness: Harness; readonly rows: Map<number, ApiRow> }> {
  const harness = await Harness.started();
  await harness.join(1);
  const rows = controllerHandlers({
    controller: harness.controller,
    raft: harness.raft,
    authorization,
    node: null,
  });
  return { harness, rows: new Map(rows.map((row) => [row.apiKey, row])) };
}

function context(apiKey: number, apiVersion: number): RequestContext {
  return {
    apiKey,
    apiVersion,
    correlationId: 7,
    clientId: 'c',
    connectionId: 'x',
    listenerName: 'CONTROLLER',
    clientAddress: '127.0.0.1',
    principal: { type: 'User', name: 'ANONYMOUS' },
    clientSoftwareName: 'unknown',
    clientSoftwareVersion: 'unknown',
    frame: Buffer.alloc(0),
    onConnectionClosed: () => () => {},
  };
}

async function ask<M extends Message>(
  rows: Map<number, ApiRow>,
  message: M,
  version: number,
  value: Encodable<M>,
): Promise<Record<string, unknown>> {
  const row = rows.get(message.apiKey) as ApiRow;
  const request = decodeMessage(message, version, encodeMessage(message, version, value as never));
  const ctx = context(message.apiKey, version);
  let result: unknown;
  try {
    result = await row.handle(request as never, ctx);
    if (result instanceof DeferredResponse) result = await result.promise();
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    result = row.errorResponse(request as never, error.code, error.message, ctx);
  }
  return decodeMessage(row.response, version, encodeMessage(row.response, version, result as never)) as never;
}

const topic = (name: string) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] });

describe('every row', () => {
  it('can encode an error in every version', async () => {
    const { rows } = await started();
    for (const row of rows.values()) {
      for (let version = row.minVersion; version <= row.maxVersion; version++) {
        const minimal = minimalValue(row.request);
        const request = decodeMessage(row.request, version, encodeMessage(row.request, version, minimal as never));
        const answer = row.errorResponse(
          request as never,
          ErrorCode.NOT_CONTROLLER,
          'why',
          context(row.apiKey, version),
        );
        const bytes = encodeMessage(row.response, version, answer as never);
        expect(decodeMessage(row.response, version, bytes), `${row.name} v${version}`).toBeDefined();
      }
    }
  });

  it('advertises only versions that its schema has', async () => {
    const { rows } = await started();
    for (const row of rows.values()) {
      expect(row.request.apiKey).toBe(row.apiKey);
      expect(row.request.validVersions?.min, row.name).toBe(row.minVersion);
      expect(row.request.validVersions?.max, row.name).toBe(row.maxVersion);
    }
  });
});

/** A request with empty lists and zeros. */
function minimalValue(message: Message): Record<string, unknown> {
  const value: Record<string, unknown> = {};
  for (const [name, { spec }] of Object.entries(message.fields)) {
    if (spec.hasDefault) continue;
    if (spec.array) value[name] = [];
    else if (spec.type === 'bool') value[name] = false;
    else if (spec.type === 'string') value[name] = '';
    else if (spec.type === 'uuid') value[name] = 'AAAAAAAAAAAAAAAAAAAAAA';
    else if (spec.type === 'bytes') value[name] = Buffer.alloc(0);
    else value[name] = 0;
  }
  return value;
}

describe('CreateTopics', () => {
  it('creates topics, and individually rejects duplicates and the metadata topic', async () => {
    const { rows } = await started();
    const topics = [topic('a'), topic('b'), topic('b'), topic('__cluster_metadata')];
    const answer = await ask(rows, createTopicsRequest, 7, { topics });
    const texts = (answer['topics'] as { name: string; errorCode: number; errorMessage: string | null }[]).map(
      (one) => `${one.name} ${one.errorCode} ${one.errorMessage}`,
    );
    expect(texts.sort()).toEqual([
      '__cluster_metadata 42 Creation of internal topic __cluster_metadata is prohibited.',
      'a 0 null',
      'b 42 Duplicate topic name.',
    ]);
  });

  it('omits configs that the client may not describe, without logging a denial', async () => {
    const denials: Action[] = [];
    const authorize = (_: unknown, action: Action) => {
      const isAllowed = action.operation !== Operation.DESCRIBE_CONFIGS;
      if (!isAllowed && action.logIfDenied !== false) denials.push(action);
      return isAllowed;
    };
    const { rows } = await started(new Authorization({ authorize, authorizeByResourceType: () => true }));
    const { topics } = await ask(rows, createTopicsRequest, 7, { topics: [topic('a')] });
    expect(topics).toMatchObject([{ errorCode: 0, topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }]);
    expect(denials).toEqual([]);
  });
});

describe('DeleteTopics', () => {
  it('accepts names and ids, and reports an error for each invalid entry', async () => {
    const { harness, rows } = await started();
    await ask(rows, createTopicsRequest, 7, { topics: [topic('a'), topic('b')] });
    const topicId = harness.controller.image.topics.byName('a')?.id as string;
    const zero = 'AAAAAAAAAAAAAAAAAAAAAA';
    const unknown = 'JEXY6aqzQY-32P5TStzaFg';
    const answer = await ask(rows, deleteTopicsRequest, 6, {
      topics: [
        { name: null, topicId },
        { name: 'b', topicId: zero },
        { name: 'nope', topicId: zero },
        { name: null, topicId: unknown },
        { name: 'b', topicId: 'KEXY6aqzQY-32P5TStzaFg' },
        { name: null, topicId: zero },
        { name: 'c', topicId: zero },
        { name: 'c', topicId: zero },
      ],
      timeoutMs: 1,
    });
    expect(
      (answer['responses'] as { name: string; errorCode: number }[]).map((one) => [one.name, one.errorCode]),
    ).toEqual([
      ['a', 0],
      ['b', 0],
      ['nope', 3],
      [null, 100],
      ['b', 42],
      [null, 42],
      ['c', 42],
    ]);
  });

  it('can be disabled', async () => {
    const harness = await Harness.started({ config: { deleteTopicEnable: false } });
    const rows = new Map(
      controllerHandlers({
        controller: harness.controller,
        raft: harness.raft,
        authorization: ALLOW_ALL,
        node: null,
      }).map((row) => [row.apiKey, row]),
    );
    const answer = await ask(rows, deleteTopicsRequest, 5, { topicNames: ['a'], timeoutMs: 1 });
    expect(answer['responses']).toMatchObject([{ errorCode: 73, errorMessage: 'Topic deletion is disabled.' }]);
  });
});

describe('controller configs', () => {
  const [TOPIC, BROKER, BROKER_LOGGER, GROUP] = [2, 4, 8, 32];
  let logger: Logger;
  let rows: Map<number, ApiRow>;
  let isDenied: (action: Action) => boolean;

  beforeEach(async () => {
    isDenied = () => false;
    const { controller, raft } = await Harness.started();
    logger = createLogger({ name: 'x', nowMs: () => 0, write: () => {} });
    const config = BrokerConfig.from(
      new Map([
        ['process.roles', 'controller'],
        ['node.id', '1'],
        ['listeners', 'CONTROLLER://:9093'],
        ['controller.listener.names', 'CONTROLLER'],
        ['controller.quorum.voters', '1@localhost:9093'],
      ]),
    );
    const authorize = (_: unknown, action: Action) => !isDenied(action);
    const authorization = new Authorization({ authorize, authorizeByResourceType: () => true });
    const deps = { controller, raft, authorization, node: { config, logger } };
    rows = new Map(controllerHandlers(deps).map((row) => [row.apiKey, row]));
  });

  it.each([
    [BROKER_LOGGER, '2', 42, 'Unexpected broker id, expected 1 but received 2'],
    [BROKER, 'x', 42, 'Broker id must be an integer, but it is: x'],
    [TOPIC, 'nobody', 3, ''],
    [GROUP, '', 42, 'Group name must not be empty'],
  ])('are rejected as on a broker (%i, %j)', async (resourceType, resourceName, errorCode, errorMessage) => {
    const resources = [{ resourceType, resourceName, configurationKeys: null }];
    const answer = await ask(rows, describeConfigsRequest, 4, { resources });
    expect(answer['results']).toMatchObject([{ errorCode, errorMessage, configs: [] }]);
  });

  it('that a client may not describe come last in the response', async () => {
    isDenied = ({ resource }) => resource.name === 'secret';
    const resources = [
      { resourceType: TOPIC, resourceName: 'secret', configurationKeys: null },
      { resourceType: BROKER, resourceName: '1', configurationKeys: ['node.id'] },
    ];
    expect((await ask(rows, describeConfigsRequest, 4, { resources }))['results']).toMatchObject([
      { resourceName: '1', errorCode: 0 },
      { resourceName: 'secret', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, configs: [] },
    ]);
  });

  it.each([
    ['CLUSTER_ACTION', { errorCode: 31, errorMessage: 'Cluster authorization failed.' }, 'INFO'],
    ['ALTER_CONFIGS', { errorCode: 0 }, 'DEBUG'],
  ] as const)('require ClusterAction for log levels, as in Kafka: without %s', async (right, answer, level) => {
    isDenied = ({ operation }) => operation === Operation[right];
    const configs = [{ name: 'x', configOperation: 0, value: 'DEBUG' }];
    const resources = [{ resourceType: BROKER_LOGGER, resourceName: '1', configs }];
    const { responses } = await ask(rows, incrementalAlterConfigsRequest, 1, { resources, validateOnly: false });
    expect(responses).toMatchObject([answer]);
    expect(logger.levels?.levelOf('x')).toBe(level);
  });

  it('include log levels, which can be altered', async () => {
    const alter = (resourceName: string, value: string) => {
      const configs = [{ name: 'x', configOperation: 0, value }];
      const resources = [{ resourceType: BROKER_LOGGER, resourceName, configs }];
      return ask(rows, incrementalAlterConfigsRequest, 1, { resources, validateOnly: false });
    };
    expect((await alter('1', 'DEBUG'))['responses']).toMatchObject([{ errorCode: 0, resourceName: '1' }]);
    expect((await alter('2', 'ERROR'))['responses']).toMatchObject([
      { errorCode: 42, errorMessage: 'Unexpected node id. Expected 1, but received 2' },
    ]);
    const resources = [{ resourceType: BROKER_LOGGER, resourceName: '1', configurationKeys: ['x'] }];
    const { results } = await ask(rows, describeConfigsRequest, 4, { resources });
    expect(results).toMatchObject([{ errorCode: 0, configs: [{ name: 'x', value: 'DEBUG' }] }]);
  });
});

describe('UpdateFeatures', () => {
  it('reports one error for all, at the top level or per feature depending on the version', async () => {
    const { rows } = await started();
    const featureUpdates = [{ feature: 'no.such', maxVersionLevel: 1, upgradeType: 1 }];
    const text =
      'The update failed for all features since the following feature had an error: Invalid update version 1 for ' +
      'feature no.such. Local controller 1 does not support this feature.';
    const newer = await ask(rows, updateFeaturesRequest, 2, { featureUpdates });
    expect(newer).toMatchObject({ errorCode: 95, errorMessage: text, results: [] });
    const older = await ask(rows, updateFeaturesRequest, 1, { featureUpdates });
    expect(older).toMatchObject({ results: [{ feature: 'no.such', errorCode: 95, errorMessage: text }] });
  });

  const UPGRADE = 1;
  const SAFE_DOWNGRADE = 2;
  const kraftVersion = { feature: 'kraft.version', maxVersionLevel: 1, upgradeType: UPGRADE };

  it('changes nothing while the voters are not ready for the new kraft.version', async () => {
    const { harness, rows } = await started();
    harness.raft.failUpgrade = new KafkaError(ErrorCode.INVALID_UPDATE_VERSION, 'voter 2 is away');
    const other = { feature: 'transaction.version', maxVersionLevel: 1, upgradeType: SAFE_DOWNGRADE };
    for (const validateOnly of [true, false]) {
      const featureUpdates = [other, kraftVersion];
      const answer = await ask(rows, updateFeaturesRequest, 2, { featureUpdates, validateOnly });
      expect(answer).toMatchObject({ errorCode: ErrorCode.INVALID_UPDATE_VERSION });
    }
    expect(harness.take()).toEqual([]);
  });

  it('raises kraft.version once for two concurrent requests', async () => {
    const { harness, rows } = await started();
    const replies = await Promise.all(
      ['a', 'b'].map(() => ask(rows, updateFeaturesRequest, 2, { featureUpdates: [kraftVersion] })),
    );
    expect(replies).toMatchObject([{ errorCode: ErrorCode.NONE }, { errorCode: ErrorCode.NONE }]);
    expect(harness.take()).toEqual(['NoOp{}']);
  });
});

describe('DescribeQuorum', () => {
  it.each([
    ['another topic', [{ topicName: 't', partitions: [{ partitionIndex: 0 }] }], 3],
    [
      'the metadata topic of a node that does not lead',
      [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
      6,
    ],
  ])('of %s', async (_what, topics, code) => {
    const { rows } = await started();
    const answer = await ask(rows, describeQuorumRequest, 2, { topics });
    expect(answer['topics']).toMatchObject([{ partitions: [{ errorCode: code }] }]);
  });
});

describe('DescribeCluster', () => {
  it('fails at a metadata version without controller registrations, but names the leader', async () => {
    const { controller, raft } = await Harness.started({ levels: { 'metadata.version': 14 } });
    const rows = controllerHandlers({ controller, raft, authorization: ALLOW_ALL, node: null });
    const request = { includeClusterAuthorizedOperations: false, endpointType: 2 };
    const response = await ask(new Map(rows.map((row) => [row.apiKey, row])), describeClusterRequest, 1, request);
    expect(response).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION, controllerId: 1 });
  });

  it('supports only the controller endpoint type', async () => {
    const { rows } = await started();
    const ofBrokers = await ask(rows, describeClusterRequest, 1, { includeClusterAuthorizedOperations: false });
    expect(ofBrokers['errorCode']).toBe(ErrorCode.MISMATCHED_ENDPOINT_TYPE);
    const ofControllers = await ask(rows, describeClusterRequest, 1, {
      includeClusterAuthorizedOperations: false,
      endpointType: 2,
    });
    expect(ofControllers).toMatchObject({ errorCode: 0, controllerId: 1, brokers: [] });
  });
});

describe('Envelope', () => {
  const principal = Buffer.concat([
    Buffer.alloc(2),
    encodeMessage(defaultPrincipalData, 0, { type: 'User', name: 'alice', tokenAuthenticated: false }),
  ]);

  async function forward(inner: Buffer, requestPrincipal: Buffer | null = principal) {
    const { harness, rows } = await started();
    const answer = (await ask(rows, envelopeRequest, 0, {
      requestData: inner,
      requestPrincipal,
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    })) as unknown as Decoded<typeof envelopeResponse>;
    return { harness, answer };
  }

  const frame = <M extends Message>(message: M, version: number, value: Encodable<M>) =>
    encodeRequestFrame(message, version, { correlationId: 99, clientId: 'inner' }, value as never).subarray(4);

  it('unwraps a request and returns its whole response', async () => {
    const { harness, answer } = await forward(frame(createTopicsRequest, 7, { topics: [topic('a')] }));
    expect(answer.errorCode).toBe(0);
    const response = decodeResponseFrame(createTopicsResponse, 7, answer.responseData as Buffer);
    expect(response.correlationId).toBe(99);
    expect(response.body.topics[0]).toMatchObject({ name: 'a', errorCode: 0 });
    expect(harness.controller.image.topics.byName('a')).toBeDefined();
  });

  it('waits for a response that is built in slices', async () => {
    const { answer } = await forward(frame(describeUserScramCredentialsRequest, 0, { users: [{ name: 'bob' }] }));
    const { body } = decodeResponseFrame(describeUserScramCredentialsResponse, 0, answer.responseData as Buffer);
    expect(body.results).toMatchObject([{ user: 'bob', errorCode: ErrorCode.RESOURCE_NOT_FOUND }]);
  });

  it('rejects non-forwardable APIs, a missing principal and malformed requests', async () => {
    const envelope = frame(envelopeRequest, 0, {
      requestData: Buffer.alloc(0),
      requestPrincipal: null,
      clientHostAddress: Buffer.alloc(4),
    });
    expect((await forward(envelope)).answer.errorCode).toBe(ErrorCode.INVALID_REQUEST);
    const create = frame(createTopicsRequest, 7, { topics: [] });
    expect((await forward(create, null)).answer.errorCode).toBe(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
    expect((await forward(create, Buffer.from([0, 9, 1]))).answer.errorCode).toBe(
      ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE,
    );
    expect((await forward(create.subarray(0, create.length - 1))).answer.errorCode).toBe(ErrorCode.INVALID_REQUEST);
    expect((await forward(Buffer.from([0, 19]))).answer.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });

  it('returns NOT_CONTROLLER on the envelope, so that the broker finds the new controller', async () => {
    const { harness, rows } = await started();
    harness.raft.follow(2, 2);
    const answer = await ask(rows, envelopeRequest, 0, {
      requestData: frame(createTopicsRequest, 7, { topics: [topic('a')] }),
      requestPrincipal: principal,
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    });
    expect(answer).toMatchObject({ errorCode: ErrorCode.NOT_CONTROLLER, responseData: null });
  });
});

describe('credentials', () => {
  it('are described only to clients that may describe the cluster', async () => {
    const describeUser = async (authorization: Authorization) =>
      ask((await started(authorization)).rows, describeUserScramCredentialsRequest, 0, { users: [{ name: 'u' }] });
    expect(await describeUser(ALLOW_ALL)).toMatchObject({ results: [{ errorCode: ErrorCode.RESOURCE_NOT_FOUND }] });
    const denying = new Authorization({ authorize: () => false, authorizeByResourceType: () => false });
    expect(await describeUser(denying)).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED });
  });

  it('of delegation tokens are not described to anonymous clients', async () => {
    const response = await ask((await started()).rows, describeDelegationTokenRequest, 3, { owners: null });
    expect(response).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED });
  });
});
