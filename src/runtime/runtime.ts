/**
 * The only access to the outside: time, randomness, files, sockets. Engine code receives a Runtime, or one of its
 * parts, and never uses the operating system directly, so that a simulation can replace it. node-runtime.ts has the
 * implementation for Node.
 */

export interface Clock {
  /** The wall clock in ms since 1970, for record timestamps and file ages. */
  nowMs(): number;
  /** The monotonic clock in ms with fractions, for sessions, timeouts and measured durations. */
  monotonicMs(): number;
}

export interface TimerHandle {
  cancel(): void;
}

export interface Timers {
  /** Runs once after `delayMs`. The timer keeps the process alive unless `unref` is set. */
  after(delayMs: number, run: () => void, options?: { readonly unref?: boolean }): TimerHandle;
  /** Runs after the events that are ready now. */
  soon(run: () => void): void;
}

export interface Random {
  bytes(size: number): Uint8Array;
  /** A whole number in [0, limit). */
  int(limit: number): number;
}

/**
 * An open file. Positions are absolute; there is no cursor. Buffers are borrowed until the call, or its promise, is
 * done.
 */
export interface FileHandle {
  readonly path: string;
  /** Returns the bytes read; fewer than asked only at the end of the file. */
  readSync(target: Uint8Array, offset: number, length: number, position: number): number;
  /** Writes all bytes or throws; a short write throws after what it wrote (the caller cuts the file back). */
  writeSync(source: Uint8Array, offset: number, length: number, position: number): void;
  writevSync(sources: readonly Uint8Array[], position: number): void;
  read(target: Uint8Array, offset: number, length: number, position: number): Promise<number>;
  write(source: Uint8Array, offset: number, length: number, position: number): Promise<void>;
  /** fdatasync through the pool. */
  sync(): Promise<void>;
  syncSync(): void;
  truncateSync(size: number): void;
  sizeSync(): number;
  /** Closes the file once no operation of the pool uses it. */
  close(): void;
}

export interface FileStat {
  readonly size: number;
  readonly modifiedMs: number;
  readonly isDirectory: boolean;
  /** A device or a pipe, which no file may take the place of. */
  readonly isSpecial?: boolean;
}

export interface FileLock {
  release(): void;
}

/** `r`: existing, read only. `rw`: existing, read and write. `create`: read and write, made when absent. `new`: must not exist. */
export type OpenMode = 'r' | 'rw' | 'create' | 'new';

/** Errors are Node's, with `code` (ENOENT, ENOSPC, EIO…). */
export interface Files {
  openSync(path: string, mode: OpenMode): FileHandle;
  statSync(path: string): FileStat | null;
  /** The names in a directory, unsorted. An absent directory throws ENOENT. */
  listSync(directory: string): string[];
  /** `maxBytes` bounds the read from a pipe or a device, whose size is not known in advance. */
  readFileSync(path: string, maxBytes?: number): Buffer;
  writeFileSync(path: string, content: Uint8Array | string): void;
  /** Writes `path.tmp`, syncs it, renames it over `path` and syncs the directory: all or nothing. */
  replaceFileSync(path: string, content: Uint8Array | string): void;
  /** Like replaceFileSync, through the pool. */
  replaceFile(path: string, content: Uint8Array | string): Promise<void>;
  renameSync(from: string, to: string): void;
  /** Sets the time that `statSync` returns as `modifiedMs`. */
  setModifiedSync(path: string, modifiedMs: number): void;
  /** Removes a file; an absent one is no error. */
  removeSync(path: string): void;
  removeTreeSync(path: string): void;
  /** Like removeTreeSync, through the pool: unlinking large files takes long. */
  removeTree(path: string): Promise<void>;
  makeDirectorySync(path: string): void;
  syncDirectorySync(path: string): void;
  chmodSync(path: string, mode: number): void;
  freeBytesSync(path: string): { readonly totalBytes: number; readonly usableBytes: number };
  /** The lock that Kafka takes on `.lock` of a log directory, or null when another process holds it. */
  lockSync(path: string): FileLock | null;
  /** Returns the process's limit on open files and sockets, or null if there is none. The first call may be slow. */
  openFileLimit?(): number | null;
}

/** What both ends of TLS have, in Node's terms. One object stands for one context, which is made once and kept. */
export interface TlsOptions {
  /** The own certificate with those that lead from it to an authority, in PEM. Several are of different kinds of keys. */
  readonly cert?: string | readonly string[];
  /** The key of the certificate, in PEM. */
  readonly key?: string | readonly string[];
  readonly passphrase?: string;
  /** The trusted certificates in PEM. Absent: the authorities that Node trusts. */
  readonly ca?: string | readonly string[];
  /** The allowed cipher suites by OpenSSL's names, with colons between. Absent: Node's. */
  readonly ciphers?: string;
  readonly minVersion?: TlsVersion;
  readonly maxVersion?: TlsVersion;
  /** OpenSSL's security level. 1 also accepts RSA keys of 1,024 bits, and 0 also SHA-1 signatures. Absent: Node's default. */
  readonly securityLevel?: number;
  /** Treats each entry of `ca` as Java does: a root may have expired, and a CA's extended key usage is not checked. */
  readonly hasJavaAnchors?: boolean;
}

export type TlsVersion = 'TLSv1' | 'TLSv1.1' | 'TLSv1.2' | 'TLSv1.3';

export interface ServerTls extends TlsOptions {
  /** A client with a certificate that is not trusted is refused, unless the value is `none`. */
  readonly clientAuth: 'required' | 'requested' | 'none';
}

export interface ClientTls extends TlsOptions {
  /** The name that the server's certificate has to have. Absent: the host that is connected to. */
  readonly servername?: string;
  /** False: the certificate may have any name. */
  readonly verifyHostName?: boolean;
  /** False: any certificate is accepted. */
  readonly rejectUnauthorized?: boolean;
}

/** One connection. The owner sets the callbacks once, before the next turn of the loop. */
export interface Connection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  /** The verified certificate of the other end in DER. Absent without TLS, and where a client has shown none. */
  readonly peerCertificate?: Uint8Array;
  /** With TLS a read brings one of its records at most, which are of 16 KB or less. */
  readonly isEncrypted?: boolean;
  /**
   * On listeners with `tls`, where nothing else is possible before: the server's side of the handshake. Resolves to the
   * protected connection, which takes the place of this one. When it rejects, this one ends by itself. `destroy` ends a
   * handshake that takes too long.
   */
  readonly startTls?: (tls: ServerTls) => Promise<Connection>;
  /** Bytes handed to `write` that the kernel has not taken yet. */
  readonly bufferedBytes: number;
  /** `bytes` belong to the receiver. */
  onData(receive: (bytes: Buffer) => void): void;
  /**
   * Replaces `onData` on connections that support it: bytes are read straight into the memory that `target` returns,
   * and `took` gets the filled part, which it must use before it returns. A returned target stays valid until then.
   */
  readonly onRead?: (target: () => Uint8Array, took: (bytes: Uint8Array) => void) => void;
  /** Called once; `error` is set when the connection did not end cleanly. */
  onClose(closed: (error?: Error) => void): void;
  /** Called when the kernel has taken everything that was buffered, but only after more than 64 KiB were. */
  onDrain(drained: () => void): void;
  /** The bytes must stay unchanged until `written` is called (always called, also when the connection closes). */
  write(bytes: Uint8Array, written?: () => void): void;
  pause(): void;
  resume(): void;
  /** Closes the connection at once; buffered output is lost. */
  destroy(): void;
  /** Closes the connection once the buffered output is sent. */
  end(): void;
}

export interface ListenerHandle {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

export interface ConnectOptions {
  readonly host: string;
  readonly port: number;
  /** Includes the handshake of TLS. */
  readonly timeoutMs: number;
  readonly tls?: ClientTls;
}

export interface Sockets {
  /** An empty host means every address of the machine, port 0 a free one. */
  listen(
    options: { readonly host: string; readonly port: number; readonly backlog?: number; readonly tls?: boolean },
    accept: (connection: Connection) => void,
  ): Promise<ListenerHandle>;
  /**
   * Rejects with Node's error (ECONNREFUSED, ETIMEDOUT, ENOTFOUND…), with TLS also with that of the handshake
   * (CERT_HAS_EXPIRED, ERR_TLS_CERT_ALTNAME_INVALID, ERR_SSL_…).
   */
  connect(options: ConnectOptions): Promise<Connection>;
}

/** Another thread of the process. Messages are copied. */
export interface Thread {
  post(message: unknown): void;
  onMessage(receive: (message: unknown) => void): void;
  /** Called at least once; the error is that which has ended it, if any. */
  onEnd(ended: (error: Error | null) => void): void;
  stop(): Promise<void>;
}

export interface Runtime {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly files: Files;
  readonly sockets: Sockets;
  /** `worker` is the path of a `-worker.ts` file below src, without its ending. Absent where all work is done in one thread. */
  readonly startThread?: (worker: string) => Promise<Thread>;
}
