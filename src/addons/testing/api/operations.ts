/**
 * One row per operation of a test cluster. The library's methods, the control API's routes, its OpenAPI document and the
 * reference page all derive from these rows, so every language has the same operations.
 */
import { z } from 'zod';
import { waitForAssignment, waitForCommit, waitForNoLag } from '../assertions/groups.ts';
import { readTopic, waitForRecords } from '../assertions/records.ts';
import { waitForRequests } from '../assertions/requests.ts';
import { runChaos } from '../chaos/run.ts';
import type { Cluster } from '../cluster.ts';
import { stateError } from '../errors.ts';
import * as brokers from '../events/brokers.ts';
import { evictMember, rebalance } from '../events/groups.ts';
import { coordinatorPartition, leaderOf, moveLeader } from '../events/leaders.ts';
import { runCompaction, runRetention } from '../events/logs.ts';
import { describeCluster } from '../events/state.ts';
import { createTopics, produce } from '../events/topics.ts';
import { timeOutTransaction } from '../events/transactions.ts';
import { NotYet } from '../nodes/test-nodes.ts';
import { checkSelector } from '../requests/check-selector.ts';
import type { ClusterOptions, InputRecord } from './cluster-types.ts';
import * as inputs from './input-schemas.ts';
import * as outputs from './output-schemas.ts';
import { parse } from './parse.ts';

const { broker, checked, integer, name, timeoutMs } = inputs;
const { brokerId, list, nothing } = outputs;
const input = z.strictObject;

export interface Operation<Input extends z.ZodType = z.ZodType, Result = object> {
  readonly summary: string;
  readonly input: Input;
  readonly output: z.ZodType;
  readonly run: (cluster: Cluster, input: z.output<Input>) => Result | Promise<Result>;
}

function query<Input extends z.ZodType, Output extends z.ZodType, Result extends z.output<Output>>(
  summary: string,
  input: Input,
  output: Output,
  run: (cluster: Cluster, input: z.output<Input>) => Result | Promise<Result>,
): Operation<Input, Result> {
  return { summary, input, output, run };
}

function action<Input extends z.ZodType>(
  summary: string,
  input: Input,
  run: (cluster: Cluster, input: z.output<Input>) => unknown,
): Operation<Input> {
  return query(summary, input, nothing, async (...args) => {
    await run(...args);
    return {};
  });
}

const partitionOf = { topic: name, partition: inputs.partition.default(0) };
const to = broker.optional().describe('The new leader. By default the next broker that is in sync.');
const failover = z.boolean().default(true).describe("With false, leaders move only when the broker's session expires.");
const coordinator = { group: name.optional(), transactionalId: name.optional() };
const oneKey = ({ group, transactionalId }: { group?: string; transactionalId?: string }) =>
  (group === undefined) === (transactionalId === undefined) ? 'needs exactly one of group and transactionalId' : null;
const cutTarget = z.union([integer(0), z.enum(['clients', 'nodes', 'controller'])]);
const reading = {
  topic: name,
  partition: inputs.partition.optional(),
  uncommitted: z.boolean().optional().describe('Includes the records of aborted and open transactions.'),
  encoding: inputs.encoding,
  timeoutMs,
};
const readRecords = z.object({ records: list(outputs.record) });
const loggedRequests = z.object({ requests: list(outputs.request) });

const SETUP = {
  describe: query(
    'Returns the brokers with their faults, and the partitions.',
    input({}),
    outputs.clusterState,
    describeCluster,
  ),
  clientSettings: query(
    "Returns a user's connection settings for each kind of client.",
    input({ user: name.optional().describe('Defaults to the superuser admin.') }),
    outputs.clientSettings,
    (cluster, { user }) => cluster.clientSettings(user),
  ),
  createTopics: action(
    'Creates topics, and writes their records.',
    input({ topics: inputs.topics }),
    ({ nodes }, { topics }) => createTopics(nodes, topics as ClusterOptions['topics']),
  ),
  produce: query(
    'Writes records. No fault rule applies to them.',
    checked(
      input({
        topic: name,
        records: inputs.records,
        transaction: z
          .enum(['commit', 'abort', 'open'])
          .optional()
          .describe('Uses a transaction, which ends in this way.'),
        transactionalId: name.optional(),
        encoding: inputs.encoding,
      }),
      ({ transaction, transactionalId }) =>
        transactionalId && !transaction ? 'needs transaction for its transactionalId' : null,
    ),
    z.object({ positions: list(outputs.position) }),
    async ({ nodes }, { topic, records, ...options }) => ({
      positions: await produce(nodes, topic, records as InputRecord[], options),
    }),
  ),
  reset: action(
    'Ends all faults, deletes all data, and creates the initial topics again. Fails if a fault rule matched no request.',
    input({}),
    (cluster) => cluster.reset(),
  ),
};

const EVENTS = {
  killBroker: action('Ends a broker without a clean shutdown.', input({ broker }), ({ nodes }, args) =>
    brokers.killBroker(nodes, args.broker),
  ),
  stopBroker: action('Performs a controlled shutdown.', input({ broker }), ({ nodes }, args) =>
    brokers.stopBroker(nodes, args.broker),
  ),
  restartBroker: action(
    'Starts a broker on its previous port, after stopping it if necessary.',
    input({ broker }),
    ({ nodes }, args) => brokers.restartBroker(nodes, args.broker),
  ),
  freezeBroker: action(
    'Suspends a broker. Its connections stay open.',
    input({ broker, failover }),
    ({ nodes }, args) => brokers.freezeBroker(nodes, args.broker, args.failover),
  ),
  unfreezeBroker: action('Lets a frozen broker continue.', input({ broker }), ({ nodes }, args) =>
    brokers.unfreezeBroker(nodes, args.broker),
  ),
  cutNetwork: action(
    "Cuts a broker's links. Connections stay open, and their data waits.",
    input({
      broker,
      from: z
        .union([cutTarget, z.array(cutTarget).min(1)])
        .default(['clients', 'nodes'])
        .describe("Brokers' ids, clients, nodes or controller."),
      failover,
    }),
    ({ nodes }, args) => brokers.cutNetwork(nodes, args.broker, [args.from].flat(), args.failover),
  ),
  healNetwork: action(
    'Restores the links of one broker, or all links.',
    input({ broker: broker.optional() }),
    ({ nodes }, args) => brokers.healNetwork(nodes, args.broker),
  ),
  disconnectClients: query(
    "Closes the clients' connections to one broker, or to all.",
    input({ broker: broker.optional() }),
    z.object({ connections: z.int() }),
    ({ nodes }, args) => {
      const ids = (args.broker === undefined ? nodes.brokers : [nodes.broker(args.broker)]).map(({ id }) => id);
      return { connections: nodes.network.disconnectClients(ids) };
    },
  ),
  leaderOf: query('Returns the leader of a partition.', input(partitionOf), brokerId, ({ nodes }, args) => ({
    broker: leaderOf(nodes, args),
  })),
  moveLeader: query(
    'Gives a partition another leader.',
    input({ ...partitionOf, to }),
    brokerId,
    async ({ nodes }, args) => ({
      broker: await moveLeader(nodes, args, args.to),
    }),
  ),
  coordinatorOf: query(
    'Returns the coordinator of a group or a transactional id.',
    checked(input(coordinator), oneKey),
    brokerId,
    async ({ nodes }, key) => ({ broker: leaderOf(nodes, await coordinatorPartition(nodes, key)) }),
  ),
  moveCoordinator: query(
    'Gives a group or a transactional id another coordinator.',
    checked(input({ ...coordinator, to }), oneKey),
    brokerId,
    async ({ nodes }, args) => ({ broker: await moveLeader(nodes, await coordinatorPartition(nodes, args), args.to) }),
  ),
  rebalance: action(
    "Makes a group's members rejoin.",
    input({
      group: name,
      wait: z.boolean().optional().describe('With false, does not wait for the members.'),
      timeoutMs,
    }),
    ({ nodes }, { group, ...options }) => rebalance(nodes, group, options),
  ),
  evictMember: query(
    'Removes a member from its group, as a session timeout does.',
    checked(
      input({
        group: name,
        memberId: name.optional(),
        clientId: z.string().optional(),
        topic: name.optional().describe('Selects the owner of a partition.'),
        partition: inputs.partition.optional(),
      }),
      ({ topic, partition }) =>
        partition !== undefined && topic === undefined ? 'needs a topic for its partition' : null,
    ),
    outputs.member,
    ({ nodes }, { group, ...selector }) => evictMember(nodes, group, selector),
  ),
  timeOutTransaction: action(
    'Aborts an open transaction, as its timeout does.',
    input({ transactionalId: name }),
    ({ nodes }, args) => timeOutTransaction(nodes, args.transactionalId),
  ),
  fillDisk: action('Makes every write of records fail on a broker.', input({ broker }), ({ nodes }, args) =>
    brokers.fillDisk(nodes, args.broker),
  ),
  slowDisk: action(
    'Delays every write of records on a broker.',
    input({ broker, delayMs: integer(1) }),
    ({ nodes }, args) => brokers.slowDisk(nodes, args.broker, args.delayMs),
  ),
  restoreDisk: action("Ends the faults of a broker's disk.", input({ broker }), ({ nodes }, args) =>
    brokers.restoreDisk(nodes, args.broker),
  ),
  runRetention: query(
    "Applies a topic's retention now, including its active segments.",
    input({ topic: name }),
    z.object({ partitions: list(outputs.retainedRange) }),
    async ({ nodes }, { topic }) => ({ partitions: await runRetention(nodes, topic) }),
  ),
  runCompaction: action(
    'Compacts a topic now, including its active segments.',
    input({ topic: name }),
    ({ nodes }, { topic }) => runCompaction(nodes, topic),
  ),
};

const id = integer(1).describe("The fault's id.");

const FAULTS = {
  addFault: query(
    'Adds a rule for request faults.',
    inputs.faultRule,
    z.object({ id: z.int() }),
    ({ nodes, faults }, rule) => {
      checkSelector(nodes, rule);
      return { id: faults.add(rule).id };
    },
  ),
  removeFault: query(
    'Removes a rule. Fails if it matched no request.',
    input({ id }),
    z.object({ matches: z.int() }),
    ({ faults }, args) => {
      const fault = faults.get(args.id);
      const unmatched = faults.remove(fault);
      if (unmatched !== null) throw stateError(unmatched);
      return { matches: fault.matches };
    },
  ),
  waitForFault: action(
    'Waits until a rule has affected a number of requests.',
    input({ id, count: integer(1).optional().describe("Defaults to the rule's times, or to 1."), timeoutMs }),
    ({ nodes, faults }, args) => {
      const fault = faults.get(args.id);
      const count = args.count ?? fault.rule.times ?? 1;
      const check = () => fault.matches >= count || new NotYet(`it ${faults.missText(fault)}`);
      return nodes.until(`the fault ${JSON.stringify(fault.rule)}`, check, args.timeoutMs);
    },
  ),
  faults: query('Lists the rules.', input({}), z.object({ faults: list(outputs.fault) }), ({ faults }) => ({
    faults: faults.all,
  })),
};

const ASSERTIONS = {
  read: query(
    'Returns the records of a topic.',
    input(reading),
    readRecords,
    async ({ nodes }, { topic, ...options }) => ({
      records: await readTopic(nodes, topic, options),
    }),
  ),
  waitForRecords: query(
    'Waits until a topic has at least a number of records, and returns all of them.',
    input({ ...reading, count: integer(1) }),
    readRecords,
    async ({ nodes }, { topic, count, ...options }) => ({
      records: await waitForRecords(nodes, topic, count, options),
    }),
  ),
  waitForAssignment: query(
    'Waits until a group is stable and has partitions.',
    input({ group: name, members: integer(0).optional().describe('The exact number of members.'), timeoutMs }),
    z.object({ members: list(outputs.member) }),
    async ({ nodes }, { group, ...options }) => ({ members: await waitForAssignment(nodes, group, options) }),
  ),
  waitForCommit: query(
    'Waits until a group has committed an offset.',
    input({
      group: name,
      ...partitionOf,
      offset: z.int().min(0).optional().describe('The lowest offset to accept.'),
      timeoutMs,
    }),
    z.object({ offset: z.int() }),
    async ({ nodes }, { group, topic, ...options }) => ({ offset: await waitForCommit(nodes, group, topic, options) }),
  ),
  waitForNoLag: action(
    'Waits until a group has committed all records.',
    input({
      group: name,
      topics: z.array(name).min(1).optional().describe('Defaults to those that the group uses.'),
      timeoutMs,
    }),
    (cluster, { group, ...options }) => waitForNoLag(cluster, group, options),
  ),
  requests: query(
    "Returns the clients' requests, oldest first.",
    input({ ...inputs.selector, last: integer(1).optional().describe('Returns only this many of the newest.') }),
    loggedRequests,
    ({ nodes, log }, { last, ...selector }) => {
      checkSelector(nodes, selector);
      return { requests: log.find(selector, last) };
    },
  ),
  waitForRequests: query(
    'Waits until the log has a number of matching requests, and returns all of them.',
    input({ ...inputs.selector, count: integer(1).default(1), timeoutMs }),
    loggedRequests,
    async ({ nodes, log }, { count, timeoutMs: limitMs, ...selector }) => {
      checkSelector(nodes, selector);
      return { requests: await waitForRequests(nodes, log, selector, count, limitMs) };
    },
  ),
  clearRequests: action('Empties the request log.', input({}), ({ log }) => log.clear()),
  chaos: query(
    'Applies a seeded schedule of faults while an application runs, and compares its output with its input.',
    input(inputs.chaosFields),
    outputs.chaosReport,
    runChaos,
  ),
};

export const OPERATION_GROUPS = {
  Setup: SETUP,
  'Cluster events': EVENTS,
  'Request faults': FAULTS,
  Assertions: ASSERTIONS,
};
export const OPERATIONS = { ...SETUP, ...EVENTS, ...FAULTS, ...ASSERTIONS };

export type OperationName = keyof typeof OPERATIONS;
export type ResultOf<Name extends OperationName> = Awaited<ReturnType<(typeof OPERATIONS)[Name]['run']>>;

export async function perform<Name extends OperationName>(
  cluster: Cluster,
  name: Name,
  args: unknown,
): Promise<ResultOf<Name>> {
  const { input, run } = OPERATIONS[name] as Operation;
  const valid = parse(name, input, args);
  cluster.nodes.checkOpen();
  return (await run(cluster, valid)) as ResultOf<Name>;
}
