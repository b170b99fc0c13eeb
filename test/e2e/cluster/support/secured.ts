/**
 * Secures a cluster as an operator would, with `kts certificates`, SASL_SSL between brokers (SCRAM) and to controllers
 * (PLAIN), and the authorizer. It then checks each node with the commands and the library. A plaintext listener remains
 * for the drill's checkers.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseProperties } from '../../../../src/config/sources/properties.ts';
import {
  AuthenticationError,
  connect,
  createDelegationToken,
  expireDelegationToken,
} from '../../../../src/entry/client.ts';
import { finish } from '../../conformance/support/tools.ts';
import { type ClusterNode, KTS_BIN, type TestCluster } from './nodes.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';
const passwordOf = (user: string): string => `secret-of-${user}`;
const credentials = (user: string, password = passwordOf(user)): string => `username="${user}" password="${password}"`;

/** The `storage format` arguments for the users that brokers need to authenticate to each other. */
export const FIRST_USERS: readonly string[] = ['node', 'admin'].flatMap((user) => [
  '--add-scram',
  `SCRAM-SHA-512=[name=${user},password=${passwordOf(user)}]`,
]);

const NODE_KEYS = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:SASL_SSL',
  'inter.broker.listener.name': 'SECURE',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'listener.name.secure.scram-sha-512.sasl.jaas.config': `${SCRAM} ${credentials('node')};`,
  'listener.name.controller.sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config': `${PLAIN} ${credentials('node')} user_node="${passwordOf('node')}";`,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:admin;User:ANONYMOUS',
  'delegation.token.secret.key': 'secret-of-the-tokens',
};

const kts = (words: readonly string[], input = '') => finish(process.execPath, [KTS_BIN, ...words], input);

/** Retries a check, because users, ACLs and tokens reach a broker shortly after the controller responds. */
async function soon(check: () => Promise<void>): Promise<void> {
  for (let left = 20; ; left--) {
    try {
      return await check();
    } catch (error) {
      if (left === 0) throw error;
      await sleep(500);
    }
  }
}

/** The secured listener of one node. */
class SecuredEndpoint {
  readonly node: ClusterNode;
  readonly address: string;
  readonly #folder: string;

  constructor(node: ClusterNode, address: string, folder: string) {
    this.node = node;
    this.address = address;
    this.#folder = folder;
  }

  get #authority(): string {
    return path.join(this.#folder, 'client', 'authority.pem');
  }

  /** Runs a command as a user. It must exit with `code`, print `text`, and print no password. */
  async expect(login: string, command: string, { code = 0, text = /(?:)/, input = '' } = {}): Promise<void> {
    const file = path.join(this.#folder, 'user.properties');
    const keys = ['security.protocol=SASL_SSL', 'sasl.mechanism=SCRAM-SHA-512', `sasl.jaas.config=${SCRAM} ${login};`];
    fs.writeFileSync(
      file,
      [...keys, 'ssl.truststore.type=PEM', `ssl.truststore.location=${this.#authority}`].join('\n'),
    );
    const words = [...command.split(' '), '--bootstrap-server', this.address, '--command-config', file];
    const ended = await kts(words, input);
    const printed = ended.stdout + ended.stderr;
    assert.equal(ended.code, code, `kts ${command} at ${this.node.name}: ${printed}`);
    assert.match(printed, text);
    assert.doesNotMatch(printed, /secret-of-/);
  }

  connect(login: { readonly username: string; readonly password: string; readonly isToken?: boolean }) {
    const tls = { ca: fs.readFileSync(this.#authority) };
    return connect({ bootstrapServers: this.address, tls, sasl: { mechanism: 'scram-sha-512', ...login } });
  }
}

/** Checks a new user on a topic that this node leads: denied at first, then allowed to write and nothing else. */
async function withCommands(door: SecuredEndpoint, user: string): Promise<void> {
  const [admin, own] = [credentials('admin'), credentials(user)];
  const noRight = { code: 4, text: /authoriz/i };
  const password = `SCRAM-SHA-512=[password=${passwordOf(user)}]`;
  await door.expect(admin, `configs --alter --entity-type users --entity-name ${user} --add-config ${password}`);
  await soon(() => door.expect(own, `topics --create --topic ${user}`, noRight));
  await door.expect(credentials(user, 'secret-of-another'), 'topics --list', {
    code: 4,
    text: /authentication was rejected/,
  });
  await door.expect(
    admin,
    `topics --create --topic ${user} --replica-assignment ${door.node.id} --config min.insync.replicas=1`,
  );
  await door.expect(own, `console-producer --topic ${user}`, { ...noRight, input: 'refused\n' });
  await door.expect(admin, `acls --add --allow-principal User:${user} --producer --topic ${user}`);
  await soon(() => door.expect(own, `console-producer --topic ${user}`, { input: 'allowed\n' }));
  const read = `console-consumer --topic ${user} --from-beginning --max-messages 1`;
  await door.expect(own, read, noRight);
  await door.expect(admin, read, { text: /^allowed$/m });
}

/** Checks that a token from one node has its owner's permissions on the next node until it expires. */
async function withToken(door: SecuredEndpoint, next: SecuredEndpoint, user: string): Promise<void> {
  await using owner = door.connect({ username: user, password: passwordOf(user) });
  const token = await createDelegationToken(owner.admin);
  const password = Buffer.from(token.hmac).toString('base64');
  const listTopics = async () => {
    await using holder = next.connect({ username: token.tokenId, password, isToken: true });
    return (await holder.listTopics()).map(({ name }) => name);
  };
  await soon(async () => assert.deepEqual(await listTopics(), [user]));
  // An Apache Kafka controller does not find a token immediately after creating it.
  await soon(async () => void (await expireDelegationToken(owner.admin, token)));
  await soon(() => assert.rejects(listTopics, AuthenticationError));
}

/** Writes the files of combined nodes, and returns a function that checks each of them. */
export async function secure(cluster: TestCluster): Promise<(say: (line: string) => void) => Promise<void>> {
  const folder = path.join(cluster.directory, 'tls');
  const made = await kts(['certificates', 'create', folder, '--host', 'localhost']);
  assert.equal(made.code, 0, made.stderr);
  const stores = Object.fromEntries(
    parseProperties(fs.readFileSync(path.join(folder, 'localhost', 'server.properties'))),
  );
  const doors: SecuredEndpoint[] = [];
  for (const node of cluster.nodes) {
    const address = `${cluster.network.hostOf(node.id)}:${await cluster.network.freePort(node.id)}`;
    const listeners = `PLAINTEXT://${node.brokerAddress},SECURE://${address},CONTROLLER://${node.controllerAddress}`;
    cluster.writeProperties(node, { ...stores, ...NODE_KEYS, listeners });
    doors.push(new SecuredEndpoint(node, address, folder));
  }
  let users = 0;
  return async (say) => {
    for (const [at, door] of doors.entries()) {
      const user = `user-${++users}`;
      await withCommands(door, user);
      await withToken(door, doors[(at + 1) % doors.length] as SecuredEndpoint, user);
      await door.expect(credentials('admin'), `topics --delete --topic ${user}`);
    }
    for (const node of cluster.nodes)
      assert.doesNotMatch(node.log(), /secret-of-/, `a password is in the log of ${node.name}`);
    say(`  users, rights and tokens hold at every node, under ${(await cluster.controller()).name}`);
  };
}
