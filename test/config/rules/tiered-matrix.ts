/**
 * Sends a fixed, pseudo-random series of tiered storage configs to a combined node with id 1, and returns the responses.
 * To record Kafka's: node test/config/rules/tiered-matrix.ts HOST:PORT > test/config/facts/tiered-responses.json
 */
import process from 'node:process';
import { alterConfigsRequest, alterConfigsResponse } from '../../../src/protocol/messages/alter-configs.ts';
import { createTopicsRequest, createTopicsResponse } from '../../../src/protocol/messages/create-topics.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../../src/protocol/messages/describe-configs.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../src/protocol/messages/incremental-alter-configs.ts';
import { RawConnection } from '../../support/raw-connection.ts';

type Configs = readonly { readonly name: string; readonly value: string }[];
type Choices = Readonly<Record<string, readonly string[]>>;
interface Result {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** The distinct responses, and the index of the response to each request. */
export interface Recording {
  readonly responses: readonly string[];
  readonly order: string;
}

const [TOPIC, BROKER] = [2, 4];
const TOTAL = ['-1', '0', '1000', '2000', '9223372036854775807'];
const LOCAL = ['-2', '-1', '0', '1000', '2000', '9223372036854775806'];
const LAG = ['-1', '0', '1000', '1001', '9223372036854775807'];

const TOPIC_CHOICES: Choices = {
  'retention.ms': TOTAL,
  'retention.bytes': [...TOTAL, '-5'],
  'local.retention.ms': [...LOCAL, '-3'],
  'local.retention.bytes': LOCAL,
  'remote.copy.lag.ms': LAG,
  'remote.copy.lag.bytes': [...LAG, '-2'],
  'remote.log.copy.disable': ['true', ' TRUE', 'false'],
  'remote.log.delete.on.disable': ['true', 'false'],
  'cleanup.policy': ['delete', 'delete', '', '', 'compact', 'delete,compact'],
  'remote.storage.enable': ['true', 'false', 'TRUE'],
};

const BROKER_CHOICES: Choices = {
  'log.retention.ms': ['-1', '1000', '2000'],
  'log.retention.bytes': TOTAL,
  'log.local.retention.ms': [...LOCAL, '-3'],
  'log.local.retention.bytes': LOCAL,
  'log.remote.copy.lag.ms': LAG,
  'log.remote.copy.lag.bytes': LAG,
};

/** Changes that are validated one at a time. */
const SINGLE_CHOICES: Choices = {
  'remote.log.reader.threads': ['0', '4', '5', '20', '21'],
  'remote.log.manager.copier.thread.pool.size': ['4', '20', '21'],
  'remote.log.manager.expiration.thread.pool.size': ['4', '20', '21'],
  'remote.log.manager.follower.thread.pool.size': ['1', '4', '5'],
  'remote.log.manager.copy.max.bytes.per.second': ['0', '1'],
  'remote.log.manager.fetch.max.bytes.per.second': ['0', '1'],
  'remote.log.index.file.cache.total.size.bytes': ['0', '1'],
  'remote.fetch.max.wait.ms': ['0', '1'],
  'remote.list.offsets.request.timeout.ms': ['0', '1'],
  'follower.fetch.last.tiered.offset.enable': ['true', 'x'],
  'remote.log.storage.system.enable': ['false'],
  'remote.log.manager.task.interval.ms': ['1'],
};

const TIERED: Configs = [{ name: 'remote.storage.enable', value: 'true' }];

class Matrix {
  readonly exchanges: (readonly [request: string, response: string])[] = [];
  readonly #connection: RawConnection;
  #seed = 1;

  constructor(connection: RawConnection) {
    this.#connection = connection;
  }

  async run(): Promise<void> {
    await this.#create('tiered', TIERED, false);
    await this.#create('plain', [], false);
    await this.#topics(120);
    for (const [name, values] of Object.entries(SINGLE_CHOICES)) {
      for (const value of values) await this.#alter(BROKER, '1', [{ name, value }]);
    }
    await this.#brokers(60);
    await this.#setDefaults('', { 'log.retention.ms': '1500', 'log.local.retention.bytes': '1500' });
    await this.#topics(30);
    await this.#brokers(20);
    await this.#setDefaults('1', { 'log.retention.bytes': '1800', 'log.remote.copy.lag.ms': '1200' });
    await this.#topics(30);
    await this.#brokers(20);
  }

  async #topics(rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      const configs = this.#draw(TOPIC_CHOICES);
      await this.#create('new', [...TIERED, ...configs.filter(({ name }) => name !== TIERED[0]?.name)]);
      await this.#alter(TOPIC, round % 4 === 0 ? 'plain' : 'tiered', this.#draw(TOPIC_CHOICES));
    }
  }

  async #brokers(rounds: number): Promise<void> {
    for (let round = 0; round < rounds; round++)
      await this.#alter(BROKER, round % 2 ? '' : '1', this.#draw(BROKER_CHOICES));
  }

  #below(limit: number): number {
    this.#seed = (this.#seed * 48_271) % 2_147_483_647;
    return this.#seed % limit;
  }

  #draw(choices: Choices): Configs {
    return Object.entries(choices)
      .filter(() => this.#below(3) === 0)
      .map(([name, values]) => ({ name, value: values[this.#below(values.length)] as string }));
  }

  #record(what: string, configs: Configs, result: Result | undefined): void {
    const request = `${what} ${configs.map(({ name, value }) => `${name}=${value}`).join(' ')}`;
    this.exchanges.push([request, result?.errorCode === 0 ? 'ok' : `${result?.errorCode} ${result?.errorMessage}`]);
  }

  async #create(name: string, configs: Configs, validateOnly = true): Promise<void> {
    const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }];
    const request = { topics, timeoutMs: 30_000, validateOnly };
    const response = await this.#connection.send(createTopicsRequest, createTopicsResponse, 7, request);
    this.#record(`create ${name}`, configs, response.topics[0]);
  }

  /** Validates the configs as a replacement, and as increments of which some are deletions. */
  async #alter(resourceType: number, resourceName: string, configs: Configs): Promise<void> {
    const resource = { resourceType, resourceName };
    // The cluster-wide minimum ISR cannot be removed.
    const kept = resourceName === '' ? [{ name: 'min.insync.replicas', value: '1' }] : [];
    const replaced = await this.#connection.send(alterConfigsRequest, alterConfigsResponse, 2, {
      resources: [{ ...resource, configs: [...kept, ...configs] }],
      validateOnly: true,
    });
    this.#record(`replace '${resourceName}'`, configs, replaced.responses[0]);
    const changes = configs.map((config) => ({ ...config, configOperation: this.#below(8) === 0 ? 1 : 0 }));
    const altered = await this.#connection.send(incrementalAlterConfigsRequest, incrementalAlterConfigsResponse, 1, {
      resources: [{ ...resource, configs: changes }],
      validateOnly: true,
    });
    const shown = changes.map(({ name, value, configOperation }) => ({
      name,
      value: configOperation ? '(deleted)' : value,
    }));
    this.#record(`alter '${resourceName}'`, shown, altered.responses[0]);
  }

  /** Resolves when the broker has applied the defaults. */
  async #setDefaults(resourceName: string, values: Readonly<Record<string, string>>): Promise<void> {
    const configs = Object.entries(values).map(([name, value]) => ({ name, value, configOperation: 0 }));
    const { responses } = await this.#connection.send(
      incrementalAlterConfigsRequest,
      incrementalAlterConfigsResponse,
      1,
      {
        resources: [{ resourceType: BROKER, resourceName, configs }],
        validateOnly: false,
      },
    );
    if (responses[0]?.errorCode !== 0) throw new Error(`cannot set the defaults: ${responses[0]?.errorMessage}`);
    const resources = [{ resourceType: BROKER, resourceName: '1', configurationKeys: Object.keys(values) }];
    for (;;) {
      const request = { resources, includeSynonyms: false, includeDocumentation: false };
      const { results } = await this.#connection.send(describeConfigsRequest, describeConfigsResponse, 4, request);
      if (results[0]?.configs.every(({ name, value }) => values[name] === value)) return;
    }
  }
}

export async function runMatrix(address: string): Promise<Matrix['exchanges']> {
  const connection = await RawConnection.open(address);
  try {
    const matrix = new Matrix(connection);
    await matrix.run();
    return matrix.exchanges;
  } finally {
    connection.close();
  }
}

if (import.meta.main) {
  const all = (await runMatrix(process.argv[2] as string)).map(([, response]) => response);
  const responses = [...new Set(all)];
  const recording: Recording = { responses, order: all.map((response) => responses.indexOf(response)).join(' ') };
  console.log(JSON.stringify(recording, null, 2));
}
