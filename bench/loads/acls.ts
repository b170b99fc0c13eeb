/**
 * Measures what an authorizer with 10,000 ACLs adds to small batches. Each engine is compared with itself: two brokers
 * that differ only in the authorizer alternate in short slices, so that noise affects both.
 */
import type { CreateAclsRequest } from '../../src/protocol/messages/create-acls.ts';
import { Operation, ResourceType } from '../../src/security/authorizer/acl.ts';
import type { Broker, Engine } from '../harness/broker.ts';
import { connectAsUser } from '../harness/log-in.ts';
import { settleDisk } from '../harness/programs.ts';
import { COST, median, type Row } from '../harness/rows.ts';
import { type SecuritySetup, USER } from '../harness/security-setup.ts';
import type { Session } from '../harness/session.ts';
import { smallBatches } from './produce.ts';

const TEAMS = 2_500;
const TOPIC = 'team-7.orders';
const SLICES = 10;
const REQUESTS_OF_SLICE = 10_000;
const LITERAL = 3;
const PREFIXED = 4;
const ALLOW = 3;

const OPEN: SecuritySetup = { listeners: ['SASL_PLAINTEXT'] };
/** The benchmark's setup requests and the node's own requests use unauthenticated listeners. */
const WITH_ACLS: SecuritySetup = {
  listeners: ['SASL_PLAINTEXT'],
  properties: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
};

const shared = { ...COST, must: { value: 1.05 } } as const;
const ROWS = {
  time: { key: 'acls', title: '4 KB batches, 10,000 ACLs: time, 1 = no authorizer', ...shared },
  cpu: { key: 'acls-cpu', title: '  broker CPU, 1 = no authorizer', ...shared },
} satisfies Record<string, Row>;

/** Returns four ACLs per team. The benchmark's user belongs to the seventh team. */
function rules(): CreateAclsRequest['creations'] {
  return Array.from({ length: TEAMS }, (_, team) => {
    const rule = { host: '*', permissionType: ALLOW, principal: `User:${team === 7 ? USER.name : `team-${team}`}` };
    const onTopic = { ...rule, resourceType: ResourceType.TOPIC };
    return [
      { ...onTopic, resourceName: `team-${team}.`, resourcePatternType: PREFIXED, operation: Operation.WRITE },
      { ...onTopic, resourceName: `team-${team}.`, resourcePatternType: PREFIXED, operation: Operation.READ },
      { ...onTopic, resourceName: `shared-${team}`, resourcePatternType: LITERAL, operation: Operation.READ },
      {
        ...{ ...rule, resourceType: ResourceType.GROUP, resourceName: `team-${team}.` },
        ...{ resourcePatternType: PREFIXED, operation: Operation.READ },
      },
    ];
  }).flat();
}

interface Cost {
  readonly seconds: number;
  readonly cpu: number;
}

async function slice(broker: Broker, requests: number): Promise<Cost> {
  const before = broker.cpuSeconds();
  const connect = () => connectAsUser(broker, 'SASL_PLAINTEXT');
  const seconds = await smallBatches(broker, { topic: TOPIC, partitions: 1, connections: 4, requests, connect });
  return { seconds, cpu: broker.cpuSeconds() - before };
}

/**
 * Returns the cost of the slices with ACLs relative to those without. Wall time uses the median, because noise hits
 * single slices. CPU time uses the sum, because its resolution is 10 ms.
 */
async function compare(
  { open, ruled }: { readonly open: Broker; readonly ruled: Broker },
  requests: number,
): Promise<Cost> {
  const ratios: number[] = [];
  let cpuWithout = 0;
  let cpuWithRules = 0;
  for (let turn = 0; turn < SLICES; turn++) {
    const first = await slice(turn % 2 === 0 ? open : ruled, requests);
    const second = await slice(turn % 2 === 0 ? ruled : open, requests);
    const [without, withRules] = turn % 2 === 0 ? [first, second] : [second, first];
    ratios.push(withRules.seconds / without.seconds);
    cpuWithout += without.cpu;
    cpuWithRules += withRules.cpu;
  }
  return { seconds: median(ratios), cpu: cpuWithRules / cpuWithout };
}

/** Performs one run on two new brokers. */
async function withRules(
  session: Session,
  engine: Engine,
  { open, ruled }: { readonly open: Broker; readonly ruled: Broker },
): Promise<void> {
  await ruled.start();
  await open.start();
  await ruled.createAcls(rules());
  for (const broker of [open, ruled]) await broker.createTopic(TOPIC);
  const requests = session.count(REQUESTS_OF_SLICE);
  // The first pass warms them up.
  await compare({ open, ruled }, requests);
  settleDisk();
  const { seconds, cpu } = await compare({ open, ruled }, requests);
  session.record(engine.name, { [ROWS.time.key]: seconds, [ROWS.cpu.key]: cpu });
}

export async function acls(session: Session): Promise<void> {
  await session.eachEngine('acls', async (engine) => {
    // Use new brokers for each run: two identical processes can differ by a few percent, which is the size of the
    // effect.
    for (let run = 1; run <= session.settings.runs; run++) {
      session.say(`acls: ${engine.name}, run ${run}`);
      await session.withBroker(
        engine,
        (open) => session.withBroker(engine, (ruled) => withRules(session, engine, { open, ruled }), WITH_ACLS),
        OPEN,
      );
    }
  });
  session.report([ROWS.time, ROWS.cpu]);
}
