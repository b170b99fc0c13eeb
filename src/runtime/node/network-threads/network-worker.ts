/**
 * A network thread. It owns sockets, performs their TLS handshakes, encrypts and decrypts, and reads or sends ranges of
 * files. It decides nothing: the event loop tells it what to write and when to close.
 */
import type { Socket } from 'node:net';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { FramePool } from '../../../base/frame-pool.ts';
import type { ServerTls } from '../../runtime.ts';
import { NodeConnection } from '../node-connection.ts';
import { withReadPath } from '../node-sockets.ts';
import { startTls } from '../node-tls.ts';
import { useSocketShare } from '../socket-budget.ts';
import { InputSender } from './input-sender.ts';
import { Mailbox } from './mailbox.ts';
import { type Command, type Failure, failureOf, type Report, type ThreadData } from './messages.ts';
import { ServedSocket, type SocketHost } from './served-socket.ts';

const { commandMemory, reportMemory, truncations, socketShare } = workerData as ThreadData;
useSocketShare(socketShare);
const mailbox = new Mailbox<Report, Command>({
  port: parentPort as MessagePort,
  outgoing: reportMemory,
  incoming: commandMemory,
  receive,
});
const certificates = new Map<number, ServerTls>();
const handshakes = new Map<number, NodeConnection>();
const sockets = new Map<number, ServedSocket>();
const host: SocketHost = {
  mailbox,
  input: new InputSender(mailbox),
  pool: new FramePool(),
  truncations,
  borrowedBytes: 0,
  sendfileObstacle: undefined,
  closed: (id) => sockets.delete(id),
};

function receive(command: Command): void {
  if (command[0] === 'certificates') certificates.set(command[1], command[2]);
  else if (command[0] === 'adopt') adopt(command[1], command[2], command[3]);
  else if (command[0] === 'destroy' && handshakes.has(command[1])) handshakes.get(command[1])?.destroy();
  // A command for a closed connection is ignored. Its descriptors may already belong to other files.
  else sockets.get(command[1])?.obey(command);
}

function adopt(id: number, socket: Socket, listener: number | null): void {
  if (listener === null) {
    sockets.set(id, new ServedSocket(id, withReadPath(socket), host));
    return;
  }
  const plain = new NodeConnection(socket);
  handshakes.set(id, plain);
  startTls(socket, plain, certificates.get(listener) as ServerTls).then(
    (secured) => {
      handshakes.delete(id);
      const { peerCertificate } = secured;
      mailbox.post(['secured', id, peerCertificate && new Uint8Array(peerCertificate)]);
      sockets.set(id, new ServedSocket(id, secured, host));
    },
    (error: unknown) => {
      mailbox.post(['rejected', id, failureOf(error) as Failure]);
      plain.onClose(() => {
        handshakes.delete(id);
        mailbox.post(['closed', id, null]);
      });
    },
  );
}

mailbox.post(['ready']);
