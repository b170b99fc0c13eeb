/** DescribeLogDirs, the config APIs and requests forwarded to the controller. */
import fs from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RequestContext } from '../../../src/network/server/handler.ts';
import { decodeMessage } from '../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeRequestHeader } from '../../../src/protocol/frames.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { incrementalAlterConfigsRequest } from '../../../src/protocol/messages/incremental-alter-configs.ts';
import { BrokerHarness, brokerRecord, configRecord, DIRECTORY_IDS, topicId, topicRecords } from '../harness.ts';

const [TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP] = [2, 4, 8, 16, 32];

let broker: BrokerHarness;

beforeEach(async () => {
  broker = await BrokerHarness.start({ directories: 2 });
  broker.withTopics({ t: { partitions: 2 } });
  broker.apply(...topicRecords('u', { id: topicId(5), directories: [DIRECTORY_IDS[1]] }));
});

afterEach(() => broker.remove());

describe('DescribeLogDirs', () => {
  const describeDirs = (version: number, topics: object[] | null = null) => broker.ask(35, version, { topics }).answer;

  it.each([1, 2, 3, 4, 5])('v%i lists the replicas in each directory', async (version) => {
    broker.append('t', 'a');
    const { results } = await describeDirs(version);
    expect(results.map(({ logDir }: { logDir: string }) => logDir)).toEqual(broker.directories);
    expect(results[0].topics).toMatchObject([
      { name: 't', partitions: [{ partitionIndex: 0, partitionSize: 69, offsetLag: 0, isFutureKey: false }, {}] },
    ]);
    expect(results[1].topics).toMatchObject([{ name: 'u', partitions: [{ partitionSize: 0 }] }]);
    if (version >= 4) expect(results[0].usableBytes).toBeLessThanOrEqual(results[0].totalBytes);
  });

  it('returns only the requested partitions', async () => {
    const { results } = await describeDirs(4, [
      { topic: 't', partitions: [1, 9] },
      { topic: 'nobody', partitions: [0] },
    ]);
    expect(results[0].topics).toMatchObject([{ name: 't', partitions: [{ partitionIndex: 1 }] }]);
    expect(results[1].topics).toEqual([]);
  });

  it.each(['that has failed', 'whose disk is gone without notice'])('reports a directory %s', async (how) => {
    const directory = broker.directories[1] as string;
    if (how === 'that has failed') broker.logs.failDirectory(directory, 'gone', new Error('EIO'));
    else fs.rmSync(directory, { recursive: true });
    const { results } = await describeDirs(4);
    expect(results.map(({ errorCode }: { errorCode: number }) => errorCode)).toEqual([
      0,
      ErrorCode.KAFKA_STORAGE_ERROR,
    ]);
  });
});

describe('ListConfigResources', () => {
  const list = (version: number, resourceTypes: readonly number[] = []) =>
    broker.ask(74, version, version === 0 ? {} : { resourceTypes }).answer;
  const rows = (reply: { configResources: { resourceName: string; resourceType: number }[] }) =>
    reply.configResources.map(({ resourceName, resourceType }) => `${resourceType} ${resourceName}`);

  beforeEach(() => {
    broker.apply(
      configRecord(CLIENT_METRICS, 'm', 'interval.ms', '1000'),
      configRecord(GROUP, 'g', 'consumer.session.timeout.ms', '50000'),
    );
  });

  it('v0 lists only client metrics', async () => {
    expect((await list(0)).configResources.map(({ resourceName }: { resourceName: string }) => resourceName)).toEqual([
      'm',
    ]);
  });

  it('v1 lists all resources or the requested types, without duplicates', async () => {
    expect(rows(await list(1)).sort()).toEqual(['16 m', '2 t', '2 u', '32 g', '4 1', '8 1']);
    expect(rows(await list(1, [GROUP, TOPIC, GROUP]))).toEqual(['32 g', '2 t', '2 u']);
    expect((await list(1, [TOPIC, 3])).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  });
});

describe('DescribeConfigs', () => {
  const describeConfigs = async (resourceType: number, resourceName: string, keys: readonly string[] | null = null) => {
    const request = { resources: [{ resourceType, resourceName, configurationKeys: keys }], includeSynonyms: true };
    return (await broker.ask(32, 4, { ...request, includeDocumentation: false }).answer).results[0];
  };
  const configOf = (
    result: { configs: { name: string; value: string | null; configSource: number }[] },
    key: string,
  ) => {
    const found = result.configs.find(({ name }) => name === key);
    return found && [found.value, found.configSource];
  };

  it.each([1, 2, 3, 4])('v%i returns topic, broker and default values for a topic', async (version) => {
    broker.apply(
      configRecord(TOPIC, 't', 'retention.ms', '1000'),
      configRecord(BROKER, '', 'log.retention.bytes', '77'),
    );
    const request = {
      resources: [{ resourceType: TOPIC, resourceName: 't', configurationKeys: null }],
      includeSynonyms: false,
    };
    const asked = version >= 3 ? { ...request, includeDocumentation: false } : request;
    const result = (await broker.ask(32, version, asked).answer).results[0];
    expect(configOf(result, 'retention.ms')).toEqual(['1000', 1]);
    expect(configOf(result, 'retention.bytes')).toEqual(['77', 3]);
    expect(configOf(result, 'segment.bytes')).toEqual(['1073741824', 5]);
  });

  it('returns only the requested keys', async () => {
    const result = await describeConfigs(TOPIC, 't', ['retention.ms', 'no.such.key']);
    expect(result.configs.map(({ name }: { name: string }) => name)).toEqual(['retention.ms']);
    expect((await describeConfigs(TOPIC, 't', [])).configs.length).toBeGreaterThan(20);
  });

  it('describes this broker and the cluster default, but no other broker', async () => {
    broker.apply(
      configRecord(BROKER, '1', 'log.cleaner.threads', '2'),
      configRecord(BROKER, '', 'log.retention.ms', '5'),
    );
    expect(configOf(await describeConfigs(BROKER, '1'), 'log.cleaner.threads')).toEqual(['2', 2]);
    expect(configOf(await describeConfigs(BROKER, ''), 'log.retention.ms')).toEqual(['5', 3]);
  });

  it.each([
    [BROKER, '2', 'Unexpected broker id, expected 1 or empty string, but received 2'],
    [BROKER, 'x', 'Broker id must be an integer, but it is: x'],
    [BROKER_LOGGER, '2', 'Unexpected broker id, expected 1 but received 2'],
    [BROKER_LOGGER, '', 'Broker id must not be empty'],
  ])("rejects another broker's name with Kafka's message (%i, %j)", async (type, name, errorMessage) => {
    expect(await describeConfigs(type, name)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
  });

  it('supports groups and client metrics and rejects other resource types', async () => {
    broker.apply(configRecord(GROUP, 'g', 'consumer.session.timeout.ms', '50000'));
    expect(configOf(await describeConfigs(GROUP, 'g'), 'consumer.session.timeout.ms')?.[0]).toBe('50000');
    expect((await describeConfigs(CLIENT_METRICS, 'm')).errorCode).toBe(0);
    expect((await describeConfigs(GROUP, '')).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    expect((await describeConfigs(CLIENT_METRICS, '')).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    expect((await describeConfigs(99, 'x')).errorCode).toBe(ErrorCode.INVALID_REQUEST);
    expect(await describeConfigs(TOPIC, 'nobody')).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      errorMessage: '',
    });
    expect((await describeConfigs(TOPIC, 'no topic')).errorCode).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION);
  });
});

describe('a request that alters configs', () => {
  const ALTER_CONFIGS = 33;
  const INCREMENTAL_ALTER_CONFIGS = 44;
  type Resource = readonly [type: number, name: string, key: string, value: string | null];
  const passedOn: (readonly string[])[] = [];

  beforeEach(() => {
    passedOn.length = 0;
    broker.controller.forward = (context: RequestContext) => {
      expect(context.principal).toEqual({ type: 'User', name: 'ANONYMOUS' });
      expect(context.clientAddress).toBe('127.0.0.1');
      const { bodyStart, apiVersion } = decodeRequestHeader(context.frame);
      const request = decodeMessage(incrementalAlterConfigsRequest, apiVersion, context.frame, bodyStart);
      passedOn.push(request.resources.map(({ resourceName }) => resourceName));
      const reply = ({ resourceType, resourceName }: { resourceType: number; resourceName: string }) => ({
        errorCode: 0,
        errorMessage: null,
        resourceType,
        resourceName,
      });
      return { throttleTimeMs: 0, responses: request.resources.map(reply) };
    };
  });

  async function alter(...resources: readonly Resource[]) {
    const reply = await broker.ask(INCREMENTAL_ALTER_CONFIGS, 1, {
      resources: resources.map(([resourceType, resourceName, name, value]) => ({
        resourceType,
        resourceName,
        configs: [{ name, configOperation: 0, value }],
      })),
      validateOnly: false,
    }).answer;
    return Object.fromEntries(
      reply.responses.map(({ resourceName, errorCode }: { resourceName: string; errorCode: number }) => [
        resourceName,
        errorCode,
      ]),
    );
  }

  it('is forwarded unchanged', async () => {
    expect(await alter([TOPIC, 't', 'retention.ms', '5'], [BROKER, '1', 'log.cleaner.threads', '2'])).toEqual({
      t: 0,
      1: 0,
    });
    expect(passedOn).toEqual([['t', '1']]);
  });

  it('may be a no-op, even where deleting all configs at once would be invalid', async () => {
    broker.apply(configRecord(BROKER, '1', 'num.io.threads', '30'));
    const resources = [{ resourceType: BROKER, resourceName: '1', configs: [] }];
    const codeOf = async (apiKey: number) =>
      (await broker.ask(apiKey, 1, { resources, validateOnly: false }).answer).responses[0].errorCode;
    expect(await codeOf(INCREMENTAL_ALTER_CONFIGS)).toBe(0);
    expect(await codeOf(ALTER_CONFIGS)).toBe(ErrorCode.INVALID_REQUEST);
  });

  it('is forwarded without the resources that this broker rejects', async () => {
    const rejected = await alter(
      [TOPIC, 't', 'retention.ms', '5'],
      [BROKER, '2', 'log.cleaner.threads', '2'],
      [BROKER_LOGGER, '1', 'kafka', 'DEBUG'],
    );
    expect(rejected).toEqual({ t: 0, 2: ErrorCode.INVALID_REQUEST, 1: ErrorCode.INVALID_REQUEST });
    expect(passedOn).toEqual([['t']]);
  });

  it.each([
    [BROKER, '2', 'Unexpected broker id, expected 1, but received 2'],
    [BROKER, 'x', 'Node id must be an integer, but it is: x'],
    [BROKER_LOGGER, '2', 'Unexpected node id. Expected 1, but received 2'],
    [BROKER_LOGGER, '', 'Node id must be an integer, but it is: '],
  ])("rejects another broker's name with Kafka's message (%i, %j)", async (type, name, errorMessage) => {
    const resources = [{ resourceType: type, resourceName: name, configs: [] }];
    const reply = await broker.ask(INCREMENTAL_ALTER_CONFIGS, 1, { resources, validateOnly: false }).answer;
    expect(reply.responses).toMatchObject([{ errorCode: ErrorCode.INVALID_REQUEST, errorMessage }]);
  });

  it('is not forwarded when no resources remain', async () => {
    expect(await alter([BROKER, '1', 'listeners', 'x'])).toEqual({ 1: ErrorCode.INVALID_REQUEST });
    expect(await alter([BROKER, '1', 'log.cleaner.threads', 'many'])).toEqual({ 1: ErrorCode.INVALID_REQUEST });
    expect(passedOn).toEqual([]);
  });

  it('fails as a whole when there is no controller', async () => {
    broker.controller.forward = () => {
      throw new KafkaError(ErrorCode.NOT_CONTROLLER, 'nobody there');
    };
    expect(await alter([TOPIC, 't', 'retention.ms', '5'])).toEqual({ t: ErrorCode.NOT_CONTROLLER });
  });
});

describe('a forwarded request', () => {
  const cases: readonly (readonly [string, number, number, object, (reply: never) => number])[] = [
    [
      'CreateTopics',
      19,
      7,
      {
        topics: [{ name: 'n', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 1,
        validateOnly: false,
      },
      (a: { topics: { errorCode: number }[] }) => a.topics[0]?.errorCode ?? 0,
    ],
    [
      'DeleteTopics',
      20,
      6,
      { topics: [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }], timeoutMs: 1 },
      (a: { responses: { errorCode: number }[] }) => a.responses[0]?.errorCode ?? 0,
    ],
    [
      'DeleteTopics by names',
      20,
      5,
      { topicNames: ['t'], timeoutMs: 1 },
      (a: { responses: { errorCode: number }[] }) => a.responses[0]?.errorCode ?? 0,
    ],
    [
      'CreatePartitions',
      37,
      3,
      { topics: [{ name: 't', count: 3, assignments: null }], timeoutMs: 1, validateOnly: false },
      (a: { results: { errorCode: number }[] }) => a.results[0]?.errorCode ?? 0,
    ],
    [
      'ElectLeaders',
      43,
      2,
      { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 1 },
      (a: { replicaElectionResults: { partitionResult: { errorCode: number }[] }[] }) =>
        a.replicaElectionResults[0]?.partitionResult[0]?.errorCode ?? 0,
    ],
    [
      'AlterPartitionReassignments',
      45,
      1,
      { timeoutMs: 1, topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1] }] }] },
      (a: { errorCode: number }) => a.errorCode,
    ],
    ['ListPartitionReassignments', 46, 0, { timeoutMs: 1, topics: null }, (a: { errorCode: number }) => a.errorCode],
    ['UnregisterBroker', 64, 0, { brokerId: 1 }, (a: { errorCode: number }) => a.errorCode],
    [
      'DescribeQuorum',
      55,
      2,
      { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
      (a: { errorCode: number }) => a.errorCode,
    ],
    [
      'UpdateFeatures',
      57,
      2,
      { timeoutMs: 1, featureUpdates: [], validateOnly: false },
      (a: { errorCode: number }) => a.errorCode,
    ],
  ];

  it.each(cases)(
    '(%s) gets its own error response when there is no controller',
    async (_name, apiKey, version, request, codeOf) => {
      broker.controller.forward = () => {
        throw new KafkaError(ErrorCode.NOT_CONTROLLER, 'nobody there');
      };
      expect(codeOf((await broker.ask(apiKey, version, request).answer) as never)).toBe(ErrorCode.NOT_CONTROLLER);
    },
  );

  it("carries the original frame and returns the controller's response", async () => {
    let seen: RequestContext | undefined;
    broker.controller.forward = (context) => {
      seen = context;
      return { errorCode: 0, topics: [], nodes: [] };
    };
    await broker.ask(55, 2, { topics: [] }).answer;
    expect(seen && decodeRequestHeader(seen.frame)).toMatchObject({ apiKey: 55, apiVersion: 2, clientId: 'cid' });
  });
});

it('a fenced broker still serves configs', async () => {
  broker.apply(brokerRecord(2));
  const reply = await broker.ask(74, 1, { resourceTypes: [BROKER] }).answer;
  expect(reply.configResources).toHaveLength(2);
});
