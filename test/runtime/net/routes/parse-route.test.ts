import { describe, expect, it } from 'vitest';
import { parseRoute } from '../../../../src/runtime/net/routes/parse-route.ts';

describe('a route', () => {
  it.each([
    ['ssh://bastion', { server: { host: 'bastion', user: undefined, port: undefined } }],
    ['ssh://deploy@Bastion_1:2222/', { server: { host: 'Bastion_1', user: 'deploy', port: '2222' } }],
    ['ssh://ann@corp.example@[::1]', { server: { host: '::1', user: 'ann@corp.example' } }],
    ['k8s://kafka', { scope: { context: undefined, namespace: 'kafka' } }],
    ['k8s://', { scope: { context: undefined, namespace: undefined } }],
    [
      'k8s://arn:aws:eks:x:1:cluster/prod/kafka',
      { scope: { context: 'arn:aws:eks:x:1:cluster/prod', namespace: 'kafka' } },
    ],
    ['socks5h://localhost', { proxy: { host: 'localhost', port: 1080 }, login: undefined }],
    ['socks5://ann:p%40ss@proxy:1', { login: { user: 'ann', password: 'p@ss' } }],
    ['http://ann:pw@proxy:3128', { proxy: { host: 'proxy', port: 3128, authorization: 'Basic YW5uOnB3' } }],
    [
      'Kafka-1:9092:localhost:1, ::[::1]:',
      {
        mappings: [
          { from: { host: 'kafka-1', port: 9092 }, to: { host: 'localhost', port: 1 } },
          { from: {}, to: { host: '::1' } },
        ],
      },
    ],
  ])('can be %s', (text, expected) => {
    expect(parseRoute(text)).toMatchObject(expected);
  });

  it.each([
    ['ssh://-oProxyCommand=x', 'invalid ssh route'],
    ['ssh://-l@host', 'invalid ssh route'],
    ['ssh://ann:hunter2@host', 'invalid ssh route'],
    ['ssh://host:70000', 'invalid ssh route'],
    ['k8s://--server=x', "invalid Kubernetes namespace '--server=x'"],
    ['socks5://ann:hunter2/x@proxy:1', 'invalid proxy URL'],
    ['socks4://ann:hunter2@proxy:1', "unknown kind of route 'socks4'"],
    ['ssh://a,k8s://b', 'routes cannot be combined'],
    ['bastion', "invalid route 'bastion'"],
    ['ann:hunter2@proxy', 'invalid route'],
  ])('cannot be %s, and the error has no password', (text, message) => {
    expect(() => parseRoute(text)).toThrow(expect.objectContaining({ message, exitCode: 2 }));
  });
});
