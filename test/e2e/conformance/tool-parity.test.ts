/**
 * Kafka's tools print the same against kts as against Apache Kafka. The scripts in tool-parity/ hold the cases and
 * Kafka's output, and each script gets a new node. To record the output again:
 *
 *    KTS_TEST_TARGET=kafka KTS_TEST_RECORD=1 npm run conformance -- tool-parity
 *
 * A case where kts deliberately differs gives the reason in `differs:` and holds both outputs. KTS_TEST_RECORD=1
 * without the target records only kts's side of those cases. `-t NAME` selects a script.
 */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Home, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { ScriptRunner } from './support/script-runner.ts';
import { hasCompiler, ToolLoop } from './support/tool-loop.ts';
import { type Case, type Outcome, parseScript, printScript } from './support/tool-script.ts';

const SCRIPTS = path.join(import.meta.dirname, 'tool-parity');
const RECORD = process.env['KTS_TEST_RECORD'] !== undefined;
/** Kafka's broker applies a change shortly after the response. A recording must wait for that. */
const RECORD_PAUSE_MS = 400;

function expectation(one: Case): Outcome {
  const outcome = TARGET === 'kts' && one.fields.has('differs') ? one.kts : one.kafka;
  if (outcome === null) throw new Error(`the case ${one.id} has not been recorded`);
  return outcome;
}

/** If a topic is deleted during a fetch, timing decides whether the client logs this warning. */
const BY_CHANCE = /^.*Received unknown topic (?:ID|or partition) error in fetch for partition .*\n/gm;

function atAnyInstant(printed: Outcome): Outcome {
  return { ...printed, stderr: printed.stderr.replace(BY_CHANCE, '') };
}

async function record(one: Case, runner: ScriptRunner): Promise<void> {
  if (TARGET === 'kafka') {
    await sleep(RECORD_PAUSE_MS);
    one.kafka = await runner.run(one, null);
    return;
  }
  const outcome = await runner.run(one, one.kts ?? one.kafka);
  if (one.fields.has('differs')) one.kts = outcome;
}

const available = hasCompiler();
const names = fs.readdirSync(SCRIPTS).filter((name) => name.endsWith('.txt'));

describe.skipIf(!available)("Kafka's tools, case by case", () => {
  let tools: ToolLoop;

  beforeAll(() => {
    tools = new ToolLoop();
  });

  afterAll(() => tools?.close());

  describe.each(names)('%s', (name) => {
    const file = path.join(SCRIPTS, name);
    const script = parseScript(fs.readFileSync(file, 'utf8'));
    let home: Home;
    let node: RunningNode;
    let runner: ScriptRunner;

    beforeAll(async () => {
      home = await makeHome(script.properties);
      node = await startNode(home);
      runner = new ScriptRunner(tools, home);
    });

    afterAll(async () => {
      if (RECORD) fs.writeFileSync(file, printScript(script));
      // A Kafka node with an internal failure does not stop by itself.
      if (TARGET === 'kafka') await node?.kill();
      await node?.stop();
      home?.remove();
    });

    it.each(script.cases.map((one) => [one.id, one] as const))('%s', async (_, one) => {
      if (RECORD) return record(one, runner);
      const expected = atAnyInstant(expectation(one));
      const printed = atAnyInstant(await runner.run(one, expected));
      // A tool's log line is sometimes lost in the shared JVM. The case is then repeated once.
      const isLost = printed.stderr === '' && expected.stderr !== '' && printed.stdout === expected.stdout;
      expect(isLost ? atAnyInstant(await runner.run(one, expected)) : printed).toEqual(expected);
    });
  });
});
