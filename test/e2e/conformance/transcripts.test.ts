/** Replays the recorded runs of Kafka's tools with the kts commands in strict mode, against an Apache Kafka broker. */
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { DIFFERENT, TIMING_DEPENDENT } from '../../commands/transcripts/known-differences.ts';
import { replay } from '../../commands/transcripts/replay.ts';
import { reasonIn, SCENARIOS } from '../../commands/transcripts/scenarios.ts';
import {
  AUTHORIZER,
  freshAddresses,
  scratchDirectory,
  type World,
  worldValues,
} from '../../commands/transcripts/world.ts';
import { untilMetadataApplied } from '../../support/metadata-barrier.ts';
import type { TranscriptCase } from '../../support/transcripts.ts';
import { makeHome, startNode } from './support/node.ts';
import { javaArguments, KAFKA_JARS } from './support/tools.ts';

/** Starts a Java consumer in a consumer-protocol group. */
async function newGroupMember(bootstrap: string, group: string, topic: string, clientId: string) {
  const words = ['--bootstrap-server', bootstrap, '--topic', topic, '--group', group, '--from-beginning'];
  const properties = ['group.protocol=consumer', `client.id=${clientId}`, 'auto.commit.interval.ms=100'];
  const given = properties.flatMap((property) => ['--command-property', property]);
  const child = spawn('java', javaArguments('console-consumer', [...words, ...given]), { stdio: 'ignore' });
  const exited = new Promise<void>((resolve) => child.on('close', () => resolve()));
  return async () => {
    child.kill('SIGTERM');
    await exited;
  };
}

/** Starts a Java producer that sends twice a second in a transaction that stays open for an hour. */
async function openTransaction(bootstrap: string, id: string, topic: string) {
  const rate = ['--num-records', '100000', '--record-size', '10', '--throughput', '2'];
  const transaction = ['--transactional-id', id, '--transaction-duration-ms', '3600000'];
  const words = ['--bootstrap-server', bootstrap, '--topic', topic, ...rate, ...transaction];
  const child = spawn('java', javaArguments('producer-perf-test', words), { stdio: 'ignore' });
  const exited = new Promise<void>((resolve) => child.on('close', () => resolve()));
  return async () => {
    child.kill('SIGKILL');
    await exited;
  };
}

async function kafkaWorld(): Promise<World> {
  // The default linger would add 50 ms to the barrier after each case.
  const home = await makeHome({ ...AUTHORIZER, 'controller.quorum.append.linger.ms': '0' }, 'kafka', 'static');
  const node = await startNode(home, 'kafka');
  const client = connect({ bootstrapServers: home.bootstrap });
  const scratch = scratchDirectory();
  const named = { ...(await freshAddresses()), CONTROLLER: home.controller };
  return {
    bootstrap: home.bootstrap,
    values: worldValues(home.bootstrap, named, scratch),
    scratch,
    isKafka: true,
    untilMetadataApplied: () => untilMetadataApplied(client.admin, [home.bootstrap]),
    openTransaction: (id, topic) => openTransaction(home.bootstrap, id, topic),
    newGroupMember: (group, topic, clientId) => newGroupMember(home.bootstrap, group, topic, clientId),
    [Symbol.asyncDispose]: async () => {
      await client.close();
      await node.stop();
      home.remove();
      fs.rmSync(scratch, { recursive: true, force: true });
    },
  };
}

/** Groups, transactions and offsets also change shortly after a response, so read-only cases are retried. */
const LOOKS = 20;
const BETWEEN_LOOKS_MS = 100;

async function replayed(test: TranscriptCase, world: World) {
  const looks = test.argv.includes('--describe') || test.argv.includes('--list') ? LOOKS : 1;
  let difference = await replay(test, world.values);
  for (let look = 1; look < looks && difference !== undefined; look++) {
    await sleep(BETWEEN_LOOKS_MS);
    difference = await replay(test, world.values);
  }
  return difference;
}

/** Excludes the cases that need a second broker with other properties. */
const isPlayable = ({ argv }: TranscriptCase) => !argv.includes('<NO_AUTO>') && !argv.includes('<NO_AUTHORIZER>');

describe.runIf(KAFKA_JARS !== undefined)('the recorded runs, with Apache Kafka as the broker', () => {
  let world: World;

  beforeAll(async () => {
    world = await kafkaWorld();
    await world.untilMetadataApplied?.();
  });

  afterAll(async () => {
    await world?.[Symbol.asyncDispose]();
  });

  describe.each(SCENARIOS.filter((scenario) => scenario.isLocal !== true))('$title', (scenario) => {
    beforeAll(async () => {
      await scenario.prepare?.(world);
      await world.untilMetadataApplied?.();
    });
    afterEach(() => world.untilMetadataApplied?.());
    afterAll(() => scenario.after?.());

    it.each(scenario.cases.filter(isPlayable).map((test) => [test.id, test] as const))('%s', async (_, test) => {
      if (scenario.before !== undefined) {
        await scenario.before(world, test);
        await world.untilMetadataApplied?.();
      }
      const adapted = (await scenario.adapt?.(test, world)) ?? test;
      const isIntentional = reasonIn(DIFFERENT, scenario.file, test.id) !== undefined;
      const difference = isIntentional ? await replay(adapted, world.values) : await replayed(adapted, world);
      if (reasonIn(TIMING_DEPENDENT, scenario.file, test.id) !== undefined) return;
      if (isIntentional) expect(difference).toBeDefined();
      else expect(difference).toBeUndefined();
    });
  });
});
