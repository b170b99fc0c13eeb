import { beforeEach, describe, expect, it } from 'vitest';
import { type ApiMetrics, RequestMetrics } from '../../../src/network/server/request-metrics.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { fetchRequest, fetchResponse } from '../../../src/protocol/messages/fetch.ts';
import {
  EMPTY_LIST,
  type ListAnswer,
  listFrame,
  type ProduceAnswer,
  produceFrame,
  ServerHarness,
} from './server-harness.ts';

let h: ServerHarness;
let metrics: RequestMetrics;

beforeEach(async () => {
  h = new ServerHarness();
  metrics = new RequestMetrics(h.time);
  await h.serve({ requestMetrics: metrics });
});

const of = (name: string): ApiMetrics => [...metrics.apis()].find((api) => api.name === name) as ApiMetrics;
const sumMs = (api: ApiMetrics, phase: 'requestQueue' | 'local' | 'remote' | 'responseQueue' | 'total') =>
  api[phase].sumMicros / 1000;

describe('request metrics', () => {
  it('count by API and version, and omit APIs that were never requested', () => {
    const client = h.dial();
    client.send(Buffer.concat([listFrame(1), listFrame(2, 4), listFrame(3, 4)]));
    expect([...metrics.apis()].map((api) => api.name)).toEqual(['ListGroups']);
    expect(of('ListGroups').requests).toMatchObject({ 0: 1, 4: 2 });
    expect(of('ListGroups').total.count).toBe(3);
  });

  it("separate the handler's own time from its waiting time", async () => {
    const answer = Promise.withResolvers<ListAnswer>();
    h.behaviour.list = () => {
      h.time.sleep(3);
      return answer.promise;
    };
    h.dial().send(listFrame(1));
    h.time.sleep(40);
    answer.resolve(EMPTY_LIST);
    await new Promise((resolve) => setImmediate(resolve));
    const list = of('ListGroups');
    expect([sumMs(list, 'local'), sumMs(list, 'remote'), sumMs(list, 'total')]).toEqual([3, 40, 43]);
  });

  it('measure the time in the request queue and in the response queue', async () => {
    const slow = Promise.withResolvers<ProduceAnswer>();
    const answers = [slow.promise, { responses: [] }];
    h.behaviour.produce = () => answers.shift() as ProduceAnswer | Promise<ProduceAnswer>;
    // The second Produce completes at once but is sent after the first. The other request starts after both.
    h.dial().send(Buffer.concat([produceFrame(1), produceFrame(2), listFrame(3)]));
    h.time.sleep(20);
    slow.resolve({ responses: [] });
    await new Promise((resolve) => setImmediate(resolve));
    expect(sumMs(of('Produce'), 'responseQueue')).toBe(20);
    expect(sumMs(of('ListGroups'), 'requestQueue')).toBe(20);
  });

  it('count error codes anywhere in a response, including those of failed handlers', () => {
    h.behaviour.produce = () => ({
      responses: [
        {
          name: 't',
          partitionResponses: [
            { index: 0, errorCode: 0, baseOffset: 0 },
            { index: 1, errorCode: 6, baseOffset: -1 },
          ],
        },
      ],
    });
    h.behaviour.list = () => {
      throw new KafkaError(15, 'not here');
    };
    h.dial().send(Buffer.concat([produceFrame(1), listFrame(2)]));
    expect([...of('Produce').errors]).toEqual([
      [0, 1],
      [6, 1],
    ]);
    expect([...of('ListGroups').errors]).toEqual([[15, 1]]);
  });

  it("keep a row's submetrics, and also count them for the whole API", () => {
    const row = {
      name: 'Fetch',
      response: fetchResponse,
      request: fetchRequest,
      measuredAs: (body: unknown) => `${body}`,
    };
    const names = ['FetchFollower', 'FetchConsumer', undefined].map((body) => {
      return metrics.of({ row: row as never, apiVersion: 0, body }).name;
    });
    expect(names).toEqual(['FetchFollower', 'FetchConsumer', 'Fetch']);
    expect(of('FetchConsumer').whole).toBe(of('Fetch'));
  });
});
