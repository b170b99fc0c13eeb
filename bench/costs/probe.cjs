/**
 * Preloaded into a kts process to count its work. The process runs only when stepped-process.ts tells it to, on a
 * virtual clock, and sees the same machine everywhere. Its counts therefore depend on neither load nor hardware.
 *
 * The probe is CommonJS and uses Node's internal bindings, because TypeScript, `node:inspector` and `node:v8` would load
 * modules whose cost is to be counted. The process runs on the Node.js that the executables contain.
 */
const timers = require('node:timers');
const { internalBinding } = require('internal/test/binding');

/** A blocking socket. Each command and each reply is one JSON object. */
const CONTROL_FD = 3;
/** A connection within the process needs a turn without any call to be accepted. */
const IDLE_TURNS = 2;
const EAGAIN = 11;

const { home, epochMs } = JSON.parse(process.env.COSTS_PROBE);
const fsBinding = internalBinding('fs');
const { access, read, writeString, FSReqCallback } = fsBinding;

// The clock

let nowMs = 0;
const pendingTimers = new Set();

class VirtualTimer {
  constructor(run, delayMs) {
    this.run = run;
    this.dueMs = nowMs + Math.max(1, delayMs);
    pendingTimers.add(this);
  }

  unref() {
    return this;
  }
}

function replaceClock() {
  const setVirtualTimeout = (run, delayMs) => new VirtualTimer(run, delayMs);
  // src/runtime/node/node-timers.ts avoids a `setTimeout` that lacks this getter.
  Object.defineProperty(setVirtualTimeout, Symbol.for('nodejs.util.promisify.custom'), { get: () => undefined });
  for (const owner of [timers, globalThis]) {
    owner.setTimeout = setVirtualTimeout;
    owner.clearTimeout = (timer) => pendingTimers.delete(timer);
  }
  Date.now = () => epochMs + nowMs;
  process.uptime = () => nowMs / 1000;
  onLoad('node:perf_hooks', ({ performance }) => {
    performance.now = () => nowMs;
  });
}

function advanceClock(deltaMs) {
  nowMs += deltaMs;
  const due = [...pendingTimers].filter((timer) => timer.dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);
  for (const timer of due) setImmediate(() => pendingTimers.delete(timer) && timer.run());
}

/** Changes a built-in module when kts first asks for it, so that the probe does not load it. */
function onLoad(name, change) {
  const { getBuiltinModule } = process;
  let isChanged = false;
  process.getBuiltinModule = (id) => {
    const module = getBuiltinModule(id);
    if (id === name && !isChanged) {
      isChanged = true;
      change(module);
    }
    return module;
  };
}

// The machine

function replaceMachine() {
  Object.assign(internalBinding('os'), {
    getAvailableParallelism: () => 2,
    getHostname: () => 'localhost',
    getInterfaceAddresses: () => [],
    getTotalMem: () => 2 ** 33,
  });
  process.constrainedMemory = () => 0;
}

/** Hides the machine's mounts, control groups and other processes, and fixes the random bytes. */
function redirect(file) {
  if (file === '/dev/urandom') return `${home}/random`;
  if (file.startsWith('/tmp/hsperfdata_')) return file.replace('/tmp', home);
  return file.startsWith('/proc/') || file.startsWith('/sys/') ? `${home}/absent` : file;
}

/** How much a socket accepts at once depends on the kernel and on the reader, so the probe sends the rest, uncounted. */
function sendingFully(sendfile, errno) {
  return (socket, file, offset, length) => {
    endSpan();
    let left = length;
    let sent;
    do {
      sent = sendfile(socket, file, offset, left);
      if (sent > 0n) left -= sent;
    } while (left > 0n && (sent > 0n || (sent < 0n && errno() === EAGAIN)));
    beginSpan();
    return left === length ? sent : length - left;
  };
}

// System calls, counted as the calls of the bindings that make them

let systemCalls = {};
let activity = 0;

function counted(name, original) {
  return function (...args) {
    activity++;
    systemCalls[name] = (systemCalls[name] ?? 0) + 1;
    if (typeof args[0] === 'string' && name.startsWith('fs.')) args[0] = redirect(args[0]);
    return Reflect.apply(original, this, args);
  };
}

function countMethods(prefix, owner, pattern) {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value === 'function' && pattern.test(name)) owner[name] = counted(`${prefix}.${name}`, value);
  }
}

function countSystemCalls() {
  countMethods('fs', fsBinding, /^[a-z]/);
  countMethods('process', process.memoryUsage, /^rss$/);
  const tcp = internalBinding('tcp_wrap').TCP.prototype;
  countMethods('socket', tcp, /^(bind|listen|connect|set|get)/);
  const stream = Object.getPrototypeOf(tcp);
  const { readStart } = stream;
  const reading = new WeakSet();
  stream.readStart = function () {
    if (!reading.has(this)) this.onread = counted('socket.read', this.onread);
    reading.add(this);
    return readStart.call(this);
  };
  countMethods('socket', stream, /^(write|shutdown|readSt)/);
  onLoad('node:ffi', (ffi) => {
    const { dlopen } = ffi;
    ffi.dlopen = (...args) => {
      const opened = dlopen(...args);
      const functions = { ...opened.functions };
      const errnoAddress = functions.__errno_location();
      functions.sendfile = sendingFully(functions.sendfile, () => ffi.getInt32(errnoAddress));
      countMethods('libc', functions, /^[a-z]/);
      return { ...opened, functions };
    };
  });
}

// Function calls and loaded code

const loadedUrls = new Set();
let inspectorReply;
const inspector = new (internalBinding('inspector').Connection)((text) => {
  inspectorReply = JSON.parse(text);
});

function inspect(method, params) {
  inspector.dispatch(JSON.stringify({ id: 1, method, params }));
  return inspectorReply.result;
}

/** Returns the calls of kts's functions since the last time. Generated codecs have no URL. */
function takeFunctionCalls() {
  let calls = 0;
  for (const { url, functions } of inspect('Profiler.takePreciseCoverage').result) {
    if (url.startsWith('node:') || url.endsWith('/probe.cjs')) continue;
    if (url !== '') loadedUrls.add(url);
    for (const { ranges } of functions) calls += ranges[0].count;
  }
  return calls;
}

// Allocated bytes

const v8 = internalBinding('v8');
let allocatedBytes = 0;
let heapBytesBefore = 0;
let externalBytesBefore = 0;
let turns = 0;
/** The probe's own allocation in each turn. */
let emptyTurnBytes = Infinity;

function beginSpan() {
  v8.updateHeapStatisticsBuffer();
  heapBytesBefore = v8.heapStatisticsBuffer[v8.kUsedHeapSizeIndex];
  externalBytesBefore = v8.heapStatisticsBuffer[v8.kExternalMemoryIndex];
}

/** Adds the bytes that were allocated since `beginSpan`, and returns those on the heap. */
function endSpan() {
  v8.updateHeapStatisticsBuffer();
  const heapBytes = v8.heapStatisticsBuffer[v8.kUsedHeapSizeIndex] - heapBytesBefore;
  const externalBytes = v8.heapStatisticsBuffer[v8.kExternalMemoryIndex] - externalBytesBefore;
  allocatedBytes += heapBytes + externalBytes;
  return heapBytes;
}

function endTurn() {
  const heapBytes = endSpan();
  // A garbage collection makes the difference negative. It spoils one sample, which the median omits.
  if (heapBytes > 0) emptyTurnBytes = Math.min(emptyTurnBytes, heapBytes);
  turns++;
}

// Stepping

function takeCounts() {
  const counts = {
    functionCalls: takeFunctionCalls(),
    allocatedBytes: allocatedBytes - turns * emptyTurnBytes,
    systemCalls,
    loadedUrls: [...loadedUrls],
    nodeModules: process.moduleLoadList.filter((entry) => entry.startsWith('NativeModule')).length,
  };
  allocatedBytes = 0;
  turns = 0;
  systemCalls = {};
  return counts;
}

/** Node's pool has one thread, so this call completes after all earlier ones, however slow the disk is. */
function afterThreadPool(run) {
  const request = new FSReqCallback();
  request.oncomplete = () => setImmediate(run);
  access('/', 0, request);
}

/** Runs turns of the event loop until the process has nothing to do. */
function runUntilIdle(idleTurns, wasActive) {
  const activityBefore = activity;
  beginSpan();
  afterThreadPool(() => {
    endTurn();
    const pending = process.getActiveResourcesInfo().filter((name) => /^(FSReq|Immediate|GetAddr)/.test(name));
    if (activity !== activityBefore || pending.length > 0) runUntilIdle(0, true);
    else if (idleTurns + 1 < IDLE_TURNS) runUntilIdle(idleTurns + 1, wasActive);
    else endRun(wasActive);
  });
}

let beforeRun;

/** How often an idle process is run depends on how long the check waits for a response, so such runs are not counted. */
function endRun(wasActive) {
  if (!wasActive) ({ allocatedBytes, turns } = beforeRun);
  serveCommands({ wasActive });
}

const commandBuffer = Buffer.alloc(256);

function send(reply) {
  writeString(CONTROL_FD, `${JSON.stringify(reply)}\n`, null, 'utf8', undefined, {});
}

/** Sends a reply, and blocks the process until the next command that runs it. */
function serveCommands(firstReply) {
  for (let reply = firstReply; ; reply = { counts: takeCounts() }) {
    send(reply);
    const size = read(CONTROL_FD, commandBuffer, 0, commandBuffer.length, -1);
    // The check has ended without stopping this process.
    if (size === 0) process.kill(process.pid, 'SIGKILL');
    const { advanceMs } = JSON.parse(commandBuffer.toString('utf8', 0, size));
    if (advanceMs === undefined) continue;
    if (advanceMs > 0) advanceClock(advanceMs);
    beforeRun = { allocatedBytes, turns };
    return runUntilIdle(0, false);
  }
}

if (internalBinding('worker').isMainThread) {
  replaceClock();
  replaceMachine();
  countSystemCalls();
  inspect('Profiler.enable');
  inspect('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  process.on('exit', (exitCode) => {
    endTurn();
    send({ exitCode, counts: takeCounts() });
  });
  runUntilIdle(0, true);
}
