/**
 * Process statistics from the operating system and V8, for metrics. Collecting them costs a 20 ms timer and a callback
 * per garbage collection, so it runs only while metrics are being read.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { monitorEventLoopDelay, PerformanceObserver, performance } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';
import { tryOr } from '../../base/try-or.ts';
import { nodeFiles } from '../node/node-files.ts';

const DELAY_RESOLUTION_MS = 20;
const NANOS = 1e9;

export interface CollectedGarbage {
  readonly kind: string;
  readonly count: number;
  readonly seconds: number;
}

/** How late the event loop ran its timers, in seconds. */
export interface LoopDelay {
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  readonly deviation: number;
  readonly quantile: (percent: number) => number;
}

/** Statistics that only Linux provides are null on other platforms. */
export interface ProcessStats {
  readonly startedSeconds: number;
  readonly cpuUserSeconds: number;
  readonly cpuSystemSeconds: number;
  readonly residentBytes: number;
  readonly virtualBytes: number | null;
  readonly threads: number | null;
  readonly openFiles: number | null;
  readonly maxOpenFiles: number | null;
  readonly diskReadBytes: number | null;
  readonly diskWrittenBytes: number | null;
  readonly heapUsedBytes: number;
  readonly heapTotalBytes: number;
  readonly heapLimitBytes: number;
  readonly externalBytes: number;
  /** How long the event loop was idle. */
  readonly idleSeconds: number;
  readonly runtimeVersion: string;
}

const KINDS: Readonly<Record<number, string>> = { 1: 'minor', 2: 'minor', 4: 'major', 8: 'incremental', 16: 'weakcb' };

export class ProcessWatch {
  readonly #delay = monitorEventLoopDelay({ resolution: DELAY_RESOLUTION_MS });
  readonly #garbage = new Map<string, CollectedGarbage>();
  readonly #observer = new PerformanceObserver((list) => {
    for (const entry of list.getEntries()) {
      this.#collected((entry as unknown as { detail: { kind: number } }).detail.kind, entry.duration);
    }
  });

  constructor() {
    this.#delay.enable();
    this.#observer.observe({ entryTypes: ['gc'] });
  }

  stop(): void {
    this.#delay.disable();
    this.#observer.disconnect();
  }

  garbage(): Iterable<CollectedGarbage> {
    return this.#garbage.values();
  }

  /** Returns the event loop delay since the last call. */
  loopDelay(): LoopDelay | null {
    const { count, min, max, mean, stddev } = this.#delay;
    if (count === 0) return null;
    const percentiles = new Map([50, 90, 99].map((percent) => [percent, this.#delay.percentile(percent)]));
    this.#delay.reset();
    const late = (nanos: number): number => Math.max(0, nanos / NANOS - DELAY_RESOLUTION_MS / 1000);
    const quantile = (percent: number): number => late(percentiles.get(percent) ?? 0);
    return { min: late(min), max: late(max), mean: late(mean), deviation: stddev / NANOS, quantile };
  }

  figures(): ProcessStats {
    const { user, system } = process.cpuUsage();
    const { rss, external } = process.memoryUsage();
    const heap = getHeapStatistics();
    const status = procFile('status');
    const io = procFile('io');
    return {
      startedSeconds: performance.timeOrigin / 1000,
      cpuUserSeconds: user / 1e6,
      cpuSystemSeconds: system / 1e6,
      residentBytes: rss,
      virtualBytes: numberAfter(status, 'VmSize:', 1024),
      threads: numberAfter(status, 'Threads:'),
      openFiles: openFiles(),
      maxOpenFiles: nodeFiles.openFileLimit?.() ?? null,
      diskReadBytes: numberAfter(io, '\nread_bytes:'),
      diskWrittenBytes: numberAfter(io, '\nwrite_bytes:'),
      heapUsedBytes: heap.used_heap_size,
      heapTotalBytes: heap.total_heap_size,
      heapLimitBytes: heap.heap_size_limit,
      externalBytes: external,
      idleSeconds: performance.eventLoopUtilization().idle / 1000,
      runtimeVersion: process.version,
    };
  }

  #collected(code: number, durationMs: number): void {
    const kind = KINDS[code] ?? 'other';
    const { count, seconds } = this.#garbage.get(kind) ?? { count: 0, seconds: 0 };
    this.#garbage.set(kind, { kind, count: count + 1, seconds: seconds + durationMs / 1000 });
  }
}

function procFile(name: string): string {
  return tryOr(() => readFileSync(`/proc/self/${name}`, 'latin1'), '');
}

function numberAfter(text: string, label: string, factor = 1): number | null {
  const at = text.indexOf(label);
  const value = at < 0 ? Number.NaN : Number.parseInt(text.slice(at + label.length), 10);
  return Number.isNaN(value) ? null : value * factor;
}

function openFiles(): number | null {
  return tryOr(() => readdirSync(process.platform === 'darwin' ? '/dev/fd' : '/proc/self/fd').length, null);
}
