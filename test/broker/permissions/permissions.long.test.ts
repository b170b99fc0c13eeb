/** Every broker API, with and without each permission, must respond exactly like Apache Kafka. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { APIS, type Api, advertisedVersions, apiOf } from '../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Home } from '../../server/node-harness.ts';
import { UserConnections } from './connections.ts';
import { apiNamed, forVersion } from './messages.ts';
import { PERMISSIONS_PROPERTIES, USERS_LISTENER } from './properties.ts';
import { CASES } from './requests/all.ts';
import type { BrokerState, RequestCase } from './requests/request-case.ts';
import { prepareBroker, runCase } from './run-cases.ts';
import { ROOT, userWith } from './users.ts';

let home: Home;
let connections: UserConnections;
let state: BrokerState;
/** The keys of the APIs that the node advertises. */
let served: ReadonlySet<number>;

beforeAll(async () => {
  const listeners = `PLAINTEXT://127.0.0.1:0,${USERS_LISTENER}://127.0.0.1:0,CONTROLLER://127.0.0.1:0`;
  const protocols = `PLAINTEXT:PLAINTEXT,${USERS_LISTENER}:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT`;
  const own = { listeners, 'listener.security.protocol.map': protocols, 'inter.broker.listener.name': 'PLAINTEXT' };
  home = new Home({ properties: { ...PERMISSIONS_PROPERTIES, ...own } });
  const { node } = await home.start();
  const port = node.listeners.find(({ name }) => name === USERS_LISTENER)?.port;
  connections = new UserConnections(`127.0.0.1:${port}`);
  state = await prepareBroker(connections.send);
  const { apiKeys } = await connections.send(ROOT, await apiNamed('ApiVersions'), 0, {});
  served = new Set(apiKeys.map(({ apiKey }: { apiKey: number }) => apiKey));
}, 60_000);

afterAll(async () => {
  await connections?.close();
  await home.remove();
});

/** False for missing APIs and for those that only return an unsupported error. */
async function isServed(testCase: RequestCase): Promise<boolean> {
  const api = await apiNamed(testCase.api);
  if (!served.has(api.request.apiKey)) return false;
  const { max } = advertisedVersions(apiOf(api.request.apiKey) as Api);
  const response = await connections.send(
    userWith([]),
    api,
    max,
    forVersion(api.request, max, testCase.body(state, max)),
  );
  return response.errorCode !== ErrorCode.UNSUPPORTED_VERSION;
}

function withoutMessages(text: string): string {
  return text.replace(/(, )?errorMessage: (null|"(?:[^"\\]|\\.)*")/g, '').replaceAll('{, ', '{');
}

it('has a request for every broker API that requires a permission', () => {
  const covered = new Set(
    Object.values(CASES)
      .flat()
      .map(({ api }) => api),
  );
  const needed = APIS.filter(({ listeners, authorization }) => {
    return (listeners as readonly string[]).includes('broker') && authorization.length > 0;
  });
  expect(needed.filter(({ name }) => !covered.has(name)).map(({ name }) => name)).toEqual([]);
});

describe.each(Object.entries(CASES))('%s', (file, cases) => {
  const text = fs.readFileSync(path.join(import.meta.dirname, 'responses', `${file}.txt`), 'utf8');
  const expected = new Map(text.split('\n\n').map((section) => [section.split('\n', 1)[0], section.trim()]));

  it.each(cases)('$api: $title', async (testCase) => {
    if (!(await isServed(testCase))) return;
    const kafka = expected.get(`== ${testCase.api}: ${testCase.title}`) ?? '';
    const kts = await runCase(connections.send, state, testCase);
    expect(testCase.messagesDiffer ? withoutMessages(kts) : kts).toBe(
      testCase.messagesDiffer ? withoutMessages(kafka) : kafka,
    );
  });
});
