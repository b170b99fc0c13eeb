/**
 * The least that a Node.js program can do for a Produce request: it appends what it reads to a file, and sends a prepared
 * response at the end of each frame. It checks nothing. The difference to a broker's CPU time is the broker's own work.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import process from 'node:process';
import { encodeResponseFrame } from '../../src/protocol/frames.ts';
import { produceResponse } from '../../src/protocol/messages/produce.ts';
import type { Broker } from './broker.ts';
import { PRODUCE_VERSION } from './producing.ts';
import { cpuSeconds, settleDisk, touchMemory } from './programs.ts';
import { COST } from './rows.ts';
import type { Session, SharedLoad } from './session.ts';

/** A process that accepts Produce requests. */
export type Server = Pick<Broker, 'pid' | 'port' | 'cpuSeconds'>;

/** Adds a row with the figure that `measure` returns for the bare server. */
export function besideBareServer(
  load: SharedLoad,
  key: string,
  measure: (server: Server, session: Session) => Promise<number>,
): SharedLoad {
  return {
    rows: [...load.rows, { ...COST, key, title: '  a bare Node.js server' }],
    run: load.run,
    baseline: async (session) => ({ [key]: await measureWarm(session, measure) }),
  };
}

async function measureWarm(
  session: Session,
  measure: (server: Server, session: Session) => Promise<number>,
): Promise<number> {
  const { directory, scale } = session.settings;
  const child = fork(import.meta.filename, [directory]);
  try {
    const [port] = await Promise.race([once(child, 'message'), once(child, 'exit').then(() => [])]);
    if (port === undefined) throw new Error('the bare server exited before it listened');
    const pid = child.pid as number;
    const server = { pid, port, cpuSeconds: () => cpuSeconds(pid) };
    await measure(server, session);
    settleDisk();
    touchMemory(directory, scale);
    return await measure(server, session);
  } finally {
    child.kill();
  }
}

const SCRATCH = Buffer.allocUnsafeSlow(256 * 1024);
const RESPONSE = encodeResponseFrame(produceResponse, PRODUCE_VERSION, 1, {
  responses: [{ name: 'bare', partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }],
});

function serve(accepted: net.Socket & { _handle?: unknown }, directory: string): void {
  const name = path.join(directory, `bare-${accepted.remotePort}`);
  const file = fs.openSync(name, 'w');
  fs.rmSync(name);
  let sizeBytes = 0;
  let bytesLeft = 0;
  const callback = (length: number): boolean => {
    fs.writeSync(file, SCRATCH, 0, length);
    for (let at = 0; at < length;) {
      if (sizeBytes < 4) {
        bytesLeft = (bytesLeft << 8) | (SCRATCH[at++] as number);
        sizeBytes++;
        continue;
      }
      const taken = Math.min(bytesLeft, length - at);
      at += taken;
      bytesLeft -= taken;
      if (bytesLeft > 0) continue;
      sizeBytes = 0;
      socket.write(RESPONSE);
    }
    return true;
  };
  // As in kts, the socket is created again, because only a new socket can read into a given buffer.
  const options = { handle: accepted._handle, onread: { buffer: SCRATCH, callback } };
  accepted._handle = null;
  const socket = new net.Socket(options as net.SocketConstructorOpts);
  socket.on('error', () => {}).on('close', () => fs.closeSync(file));
}

if (import.meta.main) {
  const server = net.createServer({ noDelay: true, pauseOnConnect: true }, (socket) =>
    serve(socket, process.argv[2] as string),
  );
  server.listen(0, '127.0.0.1', () => process.send?.((server.address() as net.AddressInfo).port));
  process.on('disconnect', () => process.exit());
}
