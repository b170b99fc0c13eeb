/**
 * The engine's only access to the outside world: time, randomness, files and sockets. Engine code receives a Runtime,
 * or part of one, and never uses the operating system directly, so that a simulation can replace it. node-runtime.ts
 * implements it for Node.
 */

export interface Clock {
  /** The wall-clock time in milliseconds since 1970, for record timestamps and file ages. */
  nowMs(): number;
  /** The monotonic time in fractional milliseconds, for sessions, timeouts and durations. */
  monotonicMs(): number;
  /** Only a node's clock has this. Call `expiryTimeMs` instead. */
  expiryMs?(): number;
}

export interface TimerHandle {
  cancel(): void;
}

export interface Timers {
  /** Runs once after `delayMs`. The timer keeps the process alive unless `unref` is set. */
  after(delayMs: number, run: () => void, options?: { readonly unref?: boolean }): TimerHandle;
  /** Runs after the events that are currently ready. */
  soon(run: () => void): void;
}

export interface Random {
  bytes(size: number): Uint8Array;
  /** Returns an integer in [0, limit). */
  int(limit: number): number;
}

export interface WriteRequest {
  /** Borrowed until `done` is called or the write is cancelled. */
  readonly parts: readonly Uint8Array[];
  readonly position: number;
  /** Identifies the disk. Each disk has its own threads, so one that hangs delays no other. */
  readonly disk: object;
  /** Called once, and never before `startWrite` has returned. `tookMs` excludes the wait for a thread. */
  readonly done: (error: Error | null, tookMs: number) => void;
}

/**
 * `create`, `write` and `empty` create a missing file, and `rename` and `remove` ignore one. `empty` discards the
 * content. `prefetch` loads both ends of the file into the page cache.
 */
export type FileChange =
  | { readonly kind: 'create' | 'empty' | 'prefetch' | 'sync' | 'remove'; readonly path: string }
  | { readonly kind: 'write'; readonly path: string; readonly bytes: Uint8Array; readonly position: number }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string };

export interface ChangesRequest extends Pick<WriteRequest, 'disk'> {
  readonly changes: readonly FileChange[];
  /** Called once, and never before `startChanges` has returned. `completed` counts the changes that succeeded. */
  readonly done: (error: Error | null, completed: number) => void;
}

export interface ThreadedWrite {
  /** Blocks the event loop until the write has ended and `done` has been called. */
  wait(): void;
  /** Returns true if the write had not started yet, in which case it never will and `done` is not called. */
  cancel(): boolean;
}

/**
 * An open file. Positions are absolute; there is no cursor. Buffers are borrowed until the call returns or its promise
 * settles.
 */
export interface FileHandle {
  readonly path: string;
  /** Returns the number of bytes read, which is less than `length` only at the end of the file. */
  readSync(target: Uint8Array, offset: number, length: number, position: number): number;
  /** Writes all bytes or throws. A failed write may leave partial data, which the caller must truncate. */
  writeSync(source: Uint8Array, offset: number, length: number, position: number): void;
  writevSync(sources: readonly Uint8Array[], position: number): void;
  read(target: Uint8Array, offset: number, length: number, position: number): Promise<number>;
  write(source: Uint8Array, offset: number, length: number, position: number): Promise<void>;
  /** Like `writevSync`, but in a thread. Unlike a call in the thread pool, it can be waited for synchronously. */
  startWrite(request: WriteRequest): ThreadedWrite;
  /** Runs fdatasync in the thread pool. */
  sync(): Promise<void>;
  syncSync(): void;
  truncateSync(size: number): void;
  sizeSync(): number;
  size(): Promise<number>;
  /** The operating system's descriptor, valid while the file is open or retained. Absent if the file is not a real one. */
  readonly descriptor?: number;
  /** Keeps the file open, also after `close`, until the returned function is called. */
  retain?(): () => void;
  /** Reports whether reading these bytes of the file would not wait for the disk. Null if the system cannot tell. */
  isCached?(position: number, length: number): boolean | null;
  /** Loads the bytes into the page cache without copying them. Returns null if the caller should read them instead. */
  load?(position: number, length: number, disk: object): Promise<void> | null;
  /**
   * Starts writing these bytes to the disk, off the event loop, and resolves once they are queued. That makes
   * nothing durable, and hides no error from a later `sync`. Rejects if the system has no such call, or the call fails.
   */
  writeBack?(position: number, length: number, disk: object): Promise<void>;
  /** Closes the file once it is not retained and no thread pool operation is using it. */
  close(): void;
}

/** Bytes of a file that a connection sends without copying them. The range retains its handle until `release`. */
export interface FileRange {
  readonly handle: Pick<FileHandle, 'path' | 'descriptor' | 'readSync'>;
  readonly position: number;
  readonly size: number;
  /** Set if the bytes must be read and written although the kernel could send them. */
  readonly mustCopy?: boolean | undefined;
  /** Throws if the file has been truncated, because its bytes may have been replaced since. */
  check(): void;
  /** Returns null if these bytes of the file are in the page cache, and otherwise loads them. Never rejects. */
  load(position: number, length: number): Promise<void> | null;
  release(): void;
}

/** A connection's ability to send files without holding them in memory. */
export interface FileSending {
  /** True if the kernel can send the bytes, and false if they are read and encrypted in chunks. */
  readonly isZeroCopy: boolean;
  /** Whether a network thread does that work instead of the event loop. */
  readonly isInThread?: boolean;
  /** Ranges below this size are cheaper to copy. */
  readonly minBytes: number;
  /** The same for bytes in a cache. Absent if the connection copies all bytes anyway. */
  readonly minLentBytes?: number;
  /** Returns why the kernel cannot send files, or null if it can. The first call runs a self-test. */
  obstacle(): string | null;
  /**
   * Like `write` for each part, and releases the ranges. `written` is always called, with an error if a range could not
   * be read, in which case the connection closes. If there is an obstacle, ranges are read in chunks.
   */
  write(parts: readonly (Uint8Array | FileRange)[], written: (error?: unknown) => void): void;
}

export interface FileStat {
  readonly size: number;
  readonly modifiedMs: number;
  readonly isDirectory: boolean;
  /** Whether this is a device or a pipe, which must not be replaced by a regular file. */
  readonly isSpecial?: boolean;
}

export interface FileLock {
  release(): void;
}

/** A file system that can be synced as a whole. */
export interface FileSystem {
  contains(path: string): boolean;
  /** Tries to give a file a second name, so that replacing it does not have to free its blocks, which is slow. */
  retain?(path: string, secondPath: string): void;
  /** Makes all earlier changes to its files and directories durable, and rejects if any of them was lost. */
  sync(): Promise<void>;
}

/**
 * `r`: existing file, read-only. `rw`: existing file, read and write. `create`: read and write, created if missing.
 * `new`: like `create`, but the file must not exist.
 */
export type OpenMode = 'r' | 'rw' | 'create' | 'new';

/** File system calls that never block the event loop, for a mount that may be slow or hang, such as NFS. */
export interface PooledFileCalls {
  open(path: string, mode: OpenMode): Promise<FileHandle>;
  stat(path: string): Promise<Pick<FileStat, 'size' | 'isDirectory'> | null>;
  list(directory: string): Promise<string[]>;
  rename(from: string, to: string): Promise<void>;
  /** Removes a file, but never a directory. */
  unlink(path: string): Promise<void>;
  /** Creates only the last component of the path. May reject with EEXIST. */
  makeDirectory(path: string): Promise<void>;
  /** Rejects unless the directory is empty. */
  removeDirectory(path: string): Promise<void>;
}

/** File system access. Methods throw Node's system errors, with a `code` such as ENOENT, ENOSPC or EIO. */
export interface Files {
  /** `permissions` apply only to a file that the call creates. The default is 0o644. Windows ignores them. */
  openSync(path: string, mode: OpenMode, permissions?: number): FileHandle;
  statSync(path: string): FileStat | null;
  /** Returns the names in a directory, unsorted. Throws ENOENT if the directory is missing. */
  listSync(directory: string): string[];
  /** `maxBytes` bounds the read from a pipe or a device, whose size is not known in advance. */
  readFileSync(path: string, maxBytes?: number): Buffer;
  writeFileSync(path: string, content: Uint8Array | string): void;
  /** Replaces a file atomically: writes `path.tmp`, syncs it, renames it over `path` and syncs the directory. */
  replaceFileSync(path: string, content: Uint8Array | string): void;
  /** Like replaceFileSync, but in the thread pool. */
  replaceFile(path: string, content: Uint8Array | string): Promise<void>;
  renameSync(from: string, to: string): void;
  /** Applies the changes in order, in one of the threads of `FileHandle.startWrite`, and stops at the first error. */
  startChanges(request: ChangesRequest): ThreadedWrite;
  /** Sets the time that `statSync` returns as `modifiedMs`. */
  setModifiedSync(path: string, modifiedMs: number): void;
  /** Removes a file. A missing file is not an error. */
  removeSync(path: string): void;
  removeTreeSync(path: string): void;
  /** Like removeTreeSync, but in the thread pool, because unlinking large files is slow. */
  removeTree(path: string): Promise<void>;
  makeDirectorySync(path: string): void;
  syncDirectorySync(path: string): void;
  /** Returns the path's file system if syncing it is possible, and faster than syncing the files of so many directories. */
  fileSystemOf?(path: string, directories: number): Promise<FileSystem | null>;
  /**
   * Declares a directory to be a disk of its own until the returned function is called. If that disk hangs, calls in the
   * thread pool for other disks still complete.
   */
  addDisk?(directory: string): () => void;
  /** Absent if the files are simulated or wrapped, in which case the caller uses the synchronous methods. */
  pooledCalls?(): PooledFileCalls;
  chmodSync(path: string, mode: number): void;
  /** Whether the paths are real files on Windows, where access control lists apply instead of modes. */
  hasAccessLists?(): boolean;
  freeBytesSync(path: string): { readonly totalBytes: number; readonly usableBytes: number };
  /** Takes the lock that Kafka uses on a log directory's `.lock` file. Returns null if another process holds it. */
  lockSync(path: string): FileLock | null;
  /** Returns the process's limit on open files and sockets, or null if there is none. The first call may be slow. */
  openFileLimit?(): number | null;
  /** Returns a counter that grows whenever the process reads from a disk instead of the page cache. */
  diskReadCount?(): number;
  /** Returns the step in which growing files should be written back, or null to leave that to the system. */
  writeBackBytes?(): number | null;
}

/**
 * TLS options common to clients and servers, in Node's terms. One secure context is created and cached per options
 * object.
 */
export interface TlsOptions {
  /** This side's certificate chain in PEM. Multiple chains must use different key types. */
  readonly cert?: string | readonly string[];
  /** The certificate's private key in PEM. */
  readonly key?: string | readonly string[];
  readonly passphrase?: string;
  /** The trusted certificates in PEM. Defaults to the CAs that Node trusts. */
  readonly ca?: string | readonly string[];
  /** The allowed cipher suites, as colon-separated OpenSSL names. Defaults to Node's list. */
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
  /** Unless this is `none`, a client with an untrusted certificate is rejected. */
  readonly clientAuth: 'required' | 'requested' | 'none';
}

export interface ClientTls extends TlsOptions {
  /** The name that the server's certificate must match. Defaults to the host being connected to. */
  readonly servername?: string;
  /** If false, the certificate's name is not verified. */
  readonly verifyHostName?: boolean;
  /** If false, any certificate is accepted. */
  readonly rejectUnauthorized?: boolean;
}

/** A network connection. Its owner sets the callbacks once, before the next event-loop turn. */
export interface Connection {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  /** The peer's verified certificate in DER. Absent without TLS, or if the client presented none. */
  readonly peerCertificate?: Uint8Array;
  /** With TLS on the event loop, each read delivers at most one TLS record of up to 16 KB. */
  readonly isEncrypted?: boolean;
  /**
   * Performs the server side of the TLS handshake. Present on listeners with `tls`, where it must be called first.
   * Resolves to the encrypted connection, which replaces this one. If it rejects, this connection closes itself. Call
   * `destroy` to abort a slow handshake.
   */
  readonly startTls?: (tls: ServerTls) => Promise<Connection>;
  /** Absent if all bytes must be passed to `write`. */
  readonly fileSending?: FileSending | undefined;
  /** The number of bytes passed to `write` that the kernel has not accepted yet. */
  readonly bufferedBytes: number;
  /** The receiver owns `bytes`. */
  onData(receive: (bytes: Buffer) => void): void;
  /**
   * An alternative to `onData` on connections that support it. Bytes are read directly into the buffer that `target`
   * returns, and `took` receives the filled part, which it must consume before it returns. The target buffer must stay
   * valid until then. A connection that already has the bytes in memory lends them to `took` instead.
   */
  readonly onRead?: (target: () => Uint8Array, took: (bytes: Uint8Array) => void) => void;
  /** Called once. `error` is set if the connection did not close cleanly. */
  onClose(closed: (error?: Error) => void): void;
  /** Called when the write buffer has emptied, but only if it had exceeded 64 KiB. */
  onDrain(drained: () => void): void;
  /** The bytes must not change until `written` is called. It is always called, even if the connection closes. */
  write(bytes: Uint8Array, written?: () => void): void;
  pause(): void;
  resume(): void;
  /** Closes the connection immediately and discards buffered output. */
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
  /** Includes the TLS handshake. */
  readonly timeoutMs: number;
  readonly tls?: ClientTls;
}

export interface NetworkThreadOptions {
  /** Called for each new connection, because the limit may change while the node runs. */
  readonly maxThreads: () => number;
  /** Called when a thread has failed or cannot start. Later connections start another one. */
  readonly onFailure: (error: unknown, droppedConnections: number) => void;
}

/** Threads that own the sockets of accepted connections. They start on demand, and connections behave as without them. */
export interface NetworkThreads {
  /** The number of threads that are running. */
  readonly count: number;
  /** Ends each thread as soon as its connections have closed. */
  close(): void;
}

/** Fixed sizes for the buffers of accepted sockets, on systems that can set them. */
export interface SocketBufferSizes {
  readonly receiveBufferBytes?: number | undefined;
  readonly sendBufferBytes?: number | undefined;
}

export interface ListenOptions extends SocketBufferSizes {
  /** An empty host means all interfaces. */
  readonly host: string;
  /** Port 0 means any free port. */
  readonly port: number;
  readonly backlog?: number;
  readonly tls?: boolean;
  /** From `Runtime.openNetworkThreads`. If absent, the event loop serves the connections. */
  readonly threads?: NetworkThreads | undefined;
}

export interface Sockets {
  listen(options: ListenOptions, accept: (connection: Connection) => void): Promise<ListenerHandle>;
  /**
   * Rejects with Node's system error (ECONNREFUSED, ETIMEDOUT, ENOTFOUND…) or TLS handshake error (CERT_HAS_EXPIRED,
   * ERR_TLS_CERT_ALTNAME_INVALID, ERR_SSL_…).
   */
  connect(options: ConnectOptions): Promise<Connection>;
}

/** A worker thread. Messages are copied. */
export interface Thread {
  post(message: unknown): void;
  onMessage(receive: (message: unknown) => void): void;
  /** Called at least once, with the error that ended the thread, if any. */
  onEnd(ended: (error: Error | null) => void): void;
  stop(): Promise<void>;
}

/** The function that a pool's threads run. Its input and output are copied between threads. */
export type PoolFunction<Input, Output> = (input: Input, parts: readonly Buffer[]) => Output;

export interface PoolTask<Input, Output> {
  /** Owners take turns, so that one with many tasks does not delay the others. */
  readonly owner: object;
  /** The task is too long for the caller, so it waits for a thread that is still starting. */
  readonly isLong?: boolean;
  readonly input: Input;
  /** Borrowed until `done` is called or the task is cancelled. */
  readonly parts: readonly Buffer[];
  /** Called once, and never before `start` has returned. If `output` is null, the caller must do the work itself. */
  readonly done: (output: Output | null, tookMs: number) => void;
}

/** Threads for CPU-bound work. They start on demand and never keep the process alive. */
export interface ThreadPool<Input, Output> {
  /** A task that takes less time than this is cheaper to run on the event loop. */
  readonly minTaskMs: number;
  /** Returns a function that cancels the task, or null if no thread is ready and the caller must do the work itself. */
  start(task: PoolTask<Input, Output>): (() => void) | null;
  /** Ends the threads. Unfinished tasks are done without an output. */
  close(): void;
}

export interface PoolOptions {
  /** The path of a `-worker.ts` file, as for `startThread`. */
  readonly worker: string;
  /** If null, the limit follows from the number of cores. */
  readonly maxThreads: number | null;
  /** The most threads that the number of cores may result in. */
  readonly maxDefaultThreads?: number;
  /** Called when a thread fails. The pool starts another one after a delay. */
  readonly onFailure: (error: unknown) => void;
}

/** Receives the events of one outgoing Kafka connection. */
export interface LinkObserver {
  connected(): void;
  /** `frame` starts with its size. */
  sent(frame: Buffer): void;
  received(apiKey: number, bytes: number, body: unknown): void;
  /** The connection could not be opened, or is closed. */
  ended(error: unknown): void;
}

export interface Runtime {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly files: Files;
  readonly sockets: Sockets;
  /** Called before each outgoing Kafka connection is opened. Only --debug sets it. */
  readonly observeLink?: (address: { readonly host: string; readonly port: number }, clientId: string) => LinkObserver;
  /**
   * If present, a client that cannot reach the advertised address of a cluster's only broker uses the bootstrap address
   * instead, and calls this function. Only commands in default mode set it.
   */
  readonly onAddressFallback?: ((advertised: string, used: string, reason: string) => void) | undefined;
  /**
   * `worker` is the path of a `-worker.ts` file relative to src, without the extension. Absent if the runtime is
   * single-threaded.
   */
  readonly startThread?: (worker: string) => Promise<Thread>;
  /** Absent if the runtime is single-threaded. */
  readonly openPool?: <Input, Output>(options: PoolOptions) => Promise<ThreadPool<Input, Output>>;
  /** Resolves to the reason if this system cannot have network threads. Absent if the runtime is single-threaded. */
  readonly openNetworkThreads?: (options: NetworkThreadOptions) => Promise<NetworkThreads | string>;
  /** The number of cores, which decides whether network threads pay. Absent means one. */
  readonly coreCount?: () => number;
  /** The memory of the process and its sockets. Absent or null unless the process has a budget that is enforced. */
  readonly processMemory?: () => { readonly usedBytes: number; readonly limitBytes: number } | null;
}
