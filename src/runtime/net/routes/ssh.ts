/**
 * Reaches addresses through the system's ssh, which logs in once and then serves as a SOCKS proxy. Host names travel in
 * the SOCKS handshake, so they never become arguments of ssh.
 */
import { mkdtempSync } from 'node:fs';
import type { NetConnectOpts, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { backoffMs } from '../../../base/backoff.ts';
import { printable } from '../../../base/printable.ts';
import { nodeSockets } from '../../node/node-sockets.ts';
import { nodeTimers } from '../../node/node-timers.ts';
import { type HelperEnd, startHelper } from '../../process/helper-program.ts';
import { pause } from '../../scheduling/deadline.ts';
import { freePorts } from '../free-address.ts';
import { dial, type Route, RouteError, type Target } from './route.ts';
import { socksHandshake } from './socks.ts';

export interface SshServer {
  /** A host name, or an alias of the user's ssh config. */
  readonly host: string;
  readonly user: string | undefined;
  readonly port: string | undefined;
}

/**
 * A shared connection would outlive the command, and a port that the user's config forwards may be taken by another session.
 * At level INFO, ssh reports why the server could not reach a target.
 */
const OPTIONS = ['ControlPath=none', 'ExitOnForwardFailure=no', 'LogLevel=INFO', 'ServerAliveInterval=15'];
const OPEN_FAILED = /^channel \d+: open failed: (.*)/;
const POLL_MS = 10;
/** The time for a line that ssh has written before it closed a connection to arrive. */
const MESSAGE_MS = 50;
/** If the login still waits this long after a line with a URL, the user must probably open it, as for single sign-on. */
const INSTRUCTION_MS = 2_000;
/** Servers ban clients that fail to log in too often. */
const LOGIN_BACKOFF = { firstMs: 1_000, maxMs: 60_000 };

interface ProxyAddress {
  readonly address: NetConnectOpts;
  /** The same address as the value of `-D`. */
  readonly text: string;
  readonly directory?: string;
}

/** A socket in a private directory keeps the other users of this machine out of the server's network. */
async function newProxyAddress(): Promise<ProxyAddress> {
  if (process.platform === 'win32') {
    const [port = 0] = await freePorts(1, { sockets: nodeSockets });
    return { address: { host: '127.0.0.1', port }, text: `127.0.0.1:${port}` };
  }
  const directory = mkdtempSync(join(tmpdir(), 'kts-ssh-'));
  const path = join(directory, 'socks');
  return { address: { path }, text: path, directory };
}

function isListening(address: NetConnectOpts): Promise<boolean> {
  return dial(address, 1_000).then(
    (socket) => socket.destroy().destroyed,
    () => false,
  );
}

/** Logins run one after another, because each may prompt on the terminal. */
let lastLogin: Promise<unknown> = Promise.resolve();

export class SshRoute implements Route {
  readonly #hop: string;
  readonly #destination: readonly string[];
  /** Undefined if ssh is not running and may be started. */
  #proxy: Promise<NetConnectOpts> | undefined;
  #hasLoggedIn = false;
  #failedLogins = 0;
  #lastOpenFailure: { readonly reason: string } | undefined;

  constructor({ host, user, port }: SshServer) {
    this.#hop = `ssh ${user === undefined ? '' : `${user}@`}${host}`;
    this.#destination = [...(user ? ['-l', user] : []), ...(port ? ['-p', port] : []), '--', host];
  }

  async start(report?: (line: string) => void): Promise<void> {
    await this.#runningProxy(report);
  }

  async open(target: Target, timeoutMs: number): Promise<Socket> {
    const proxy = await this.#runningProxy();
    const earlier = this.#lastOpenFailure;
    try {
      return await dial(proxy, timeoutMs, (socket) => socksHandshake(socket, target));
    } catch (error) {
      await pause({ timers: nodeTimers }, MESSAGE_MS);
      const failure = this.#lastOpenFailure === earlier ? undefined : this.#lastOpenFailure;
      throw new RouteError(this.#hop, failure?.reason ?? (error as Error).message);
    }
  }

  #runningProxy(report?: (line: string) => void): Promise<NetConnectOpts> {
    if (this.#proxy !== undefined) return this.#proxy;
    this.#proxy = lastLogin.then(() => this.#logIn(report));
    lastLogin = this.#proxy.catch(() => {
      const allowLogin = () => {
        this.#proxy = undefined;
      };
      nodeTimers.after(backoffMs(LOGIN_BACKOFF, this.#failedLogins++), allowLogin, { unref: true });
    });
    return this.#proxy;
  }

  async #logIn(report: ((line: string) => void) | undefined): Promise<NetConnectOpts> {
    const { address, text, directory } = await newProxyAddress();
    let isWaiting = true;
    const onErr = (line: string): void => {
      const reason = OPEN_FAILED.exec(line)?.[1];
      if (reason !== undefined) this.#lastOpenFailure = { reason };
      else if (line.includes('https://'))
        nodeTimers.after(INSTRUCTION_MS, () => isWaiting && report?.(printable(`${this.#hop}: ${line}`)), {
          unref: true,
        });
    };
    const args = ['-N', '-D', text, ...OPTIONS.flatMap((option) => ['-o', option]), ...this.#destination];
    const ssh = startHelper('ssh', args, { mayPrompt: true, directory, onErr });
    let end: HelperEnd | undefined;
    void ssh.ended.then((result) => {
      end = result;
      if (!isWaiting) this.#proxy = undefined;
    });
    while (!(await isListening(address)) && end === undefined) await pause({ timers: nodeTimers }, POLL_MS);
    isWaiting = false;
    if (end !== undefined) throw this.#loginError(end);
    ssh.unref();
    this.#hasLoggedIn = true;
    this.#failedLogins = 0;
    return address;
  }

  /** Once a login has worked, a failure is more likely an outage than a mistake, so clients keep trying. */
  #loginError({ isMissing, message }: HelperEnd): RouteError {
    const command = ['ssh', ...this.#destination.filter((argument) => argument !== '--')].join(' ');
    const hint = isMissing ? 'install OpenSSH, and put ssh on the PATH' : `check that this works: ${command}`;
    return new RouteError(this.#hop, isMissing ? 'ssh was not found' : message, { hint, isFinal: !this.#hasLoggedIn });
  }
}
