/** Every broker API, with and without each permission, must respond exactly like Apache Kafka. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { APIS, type Api, advertisedVersions, apiOf } from '../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Home } from '../../server/node-harness.ts';
import { apiNamed, fitted } from './messages.ts';
import { askAll, prepareWorld } from './play.ts';
import { RIGHTS_PROPERTIES, USERS_LISTENER } from './properties.ts';
import { QUESTIONS } from './questions/all.ts';
import type { Question, World } from './questions/question.ts';
import { Senders } from './senders.ts';
import { ROOT, userWith } from './users.ts';

let home: Home;
let senders: Senders;
let world: World;
/** The keys of the APIs that the node advertises. */
let served: ReadonlySet<number>;

beforeAll(async () => {
  const listeners = `PLAINTEXT://127.0.0.1:0,${USERS_LISTENER}://127.0.0.1:0,CONTROLLER://127.0.0.1:0`;
  const protocols = `PLAINTEXT:PLAINTEXT,${USERS_LISTENER}:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT`;
  const own = { listeners, 'listener.security.protocol.map': protocols, 'inter.broker.listener.name': 'PLAINTEXT' };
  home = new Home({ properties: { ...RIGHTS_PROPERTIES, ...own } });
  const { node } = await home.start();
  const port = node.listeners.find(({ name }) => name === USERS_LISTENER)?.port;
  senders = new Senders(`127.0.0.1:${port}`);
  world = await prepareWorld(senders.send);
  const { apiKeys } = await senders.send(ROOT, await apiNamed('ApiVersions'), 0, {});
  served = new Set(apiKeys.map(({ apiKey }: { apiKey: number }) => apiKey));
}, 60_000);

afterAll(async () => {
  await senders?.close();
  await home.remove();
});

/** False for missing APIs and for those that only return an unsupported error. */
async function isServed(question: Question): Promise<boolean> {
  const api = await apiNamed(question.api);
  if (!served.has(api.request.apiKey)) return false;
  const { max } = advertisedVersions(apiOf(api.request.apiKey) as Api);
  const response = await senders.send(userWith([]), api, max, fitted(api.request, max, question.ask(world, max)));
  return response.errorCode !== ErrorCode.UNSUPPORTED_VERSION;
}

function withoutMessages(text: string): string {
  return text.replace(/(, )?errorMessage: (null|"(?:[^"\\]|\\.)*")/g, '').replaceAll('{, ', '{');
}

it('has a question for every broker API that requires a permission', () => {
  const asked = new Set(
    Object.values(QUESTIONS)
      .flat()
      .map(({ api }) => api),
  );
  const needed = APIS.filter(({ listeners, authorization }) => {
    return (listeners as readonly string[]).includes('broker') && authorization.length > 0;
  });
  expect(needed.filter(({ name }) => !asked.has(name)).map(({ name }) => name)).toEqual([]);
});

describe.each(Object.entries(QUESTIONS))('%s', (file, questions) => {
  const text = fs.readFileSync(path.join(import.meta.dirname, 'answers', `${file}.txt`), 'utf8');
  const expected = new Map(text.split('\n\n').map((section) => [section.split('\n', 1)[0], section.trim()]));

  it.each(questions)('$api: $title', async (question) => {
    if (!(await isServed(question))) return;
    const kafka = expected.get(`== ${question.api}: ${question.title}`) ?? '';
    const kts = await askAll(senders.send, world, question);
    expect(question.hasOwnWords ? withoutMessages(kts) : kts).toBe(
      question.hasOwnWords ? withoutMessages(kafka) : kafka,
    );
  });
});
