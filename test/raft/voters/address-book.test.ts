import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { AddressBook } from '../../../src/raft/voters/address-book.ts';
import { staticVoter } from '../../../src/raft/voters/voters.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';

const book = () =>
  new AddressBook({
    localId: 5,
    listenerNames: ['CONTROLLER'],
    localEndpoints: [],
    bootstrapServers: [],
    random: nodeRuntime.random,
  });

describe('the leader address in a response', () => {
  it.each([
    ['a host', 'h1:9093', 'h2:9093', 'h1:9093'],
    // A ZooKeeper configuration without server lines has no host name.
    ['localhost, asked from another host', '127.0.0.1:2181', '10.0.0.7:2181', '10.0.0.7:2181'],
    ['localhost, asked there', 'localhost:2181', '127.0.0.1:2181', 'localhost:2181'],
    ['the localhost of somebody else', '127.0.0.1:9093', '10.0.0.7:2181', '127.0.0.1:9093'],
  ])('is %s', (_, told, asked, known) => {
    const address = (id: number, text: string) => {
      const [host = '', port] = text.split(':');
      return { id, host, port: Number(port) };
    };
    const addresses = book();
    addresses.learn([address(1, told)], address(-2, asked));
    expect(addresses.leader(1)).toEqual(address(1, known));
  });
});

it('skips a node that has just failed to respond, unless it is the only one', () => {
  const portsAfterFailure = (...ports: number[]) => {
    const bootstrapServers = ports.map((port) => ({ host: 'controller', port }));
    const random = { ...nodeRuntime.random, int: () => 0 };
    const addresses = new AddressBook({ localId: 1, listenerNames: [], localEndpoints: [], bootstrapServers, random });
    addresses.forget({ id: 7, host: 'controller', port: 1 });
    return [addresses.anyNode()?.port, addresses.anyNode()?.port];
  };
  expect(portsAfterFailure(1, 2)).toEqual([2, 1]);
  expect(portsAfterFailure(1)).toEqual([1, 1]);
});

describe('the search for a voter that has moved', () => {
  const at = (id: number, host: string) => ({ id, host, port: 9093 });
  function movedQuorum(directoryId: string): AddressBook {
    const addresses = new AddressBook({
      localId: 1,
      listenerNames: ['CONTROLLER'],
      localEndpoints: [{ name: 'CONTROLLER', host: 'x', port: 9093 }],
      bootstrapServers: ['x', 'y', 'z'].map((host) => ({ host, port: 9093 })),
      random: nodeRuntime.random,
    });
    const voter = (host: string, i: number) => staticVoter(i + 1, { name: 'CONTROLLER', host, port: 9093 });
    addresses.updateVoters(['a', 'b', 'c'].map(voter).map((one) => ({ ...one, directoryId })));
    return addresses;
  }

  it('tries each configured address that no other node has', () => {
    const addresses = movedQuorum('dir1AAAAAAAAAAAAAAAAAA');
    addresses.voteEnded(at(2, 'y'), true);
    const asked = Array.from({ length: 3 }, () => {
      const address = addresses.forVote(3) as ReturnType<typeof at>;
      addresses.voteEnded(address, false);
      return address.host;
    });
    expect(asked).toEqual(['c', 'z', 'c']);
    expect(addresses.leader(2)).toEqual(at(2, 'y'));
    expect([at(2, 'y'), at(3, 'y')].map((address) => addresses.belongsToOtherVoter(address))).toEqual([false, true]);
  });

  it('does not happen in a static quorum, whose requests name no directory', () => {
    const addresses = movedQuorum(ZERO_UUID);
    addresses.voteEnded(at(2, 'b'), false);
    expect(addresses.forVote(2)).toEqual(at(2, 'b'));
  });
});
