/**
 * The file that receives a node's log in addition to its standard output. One or more processes append to it and rotate
 * it hourly to Kafka's naming scheme (`server.log.2026-11-21-15`). Lines that cannot be written are dropped silently,
 * so that logging on a full disk does not stop the node.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import { makeDirectories } from './make-directories.ts';

const HOUR_MS = 3_600_000;

function two(n: number): string {
  return n < 10 ? `0${n}` : String(n);
}

/** Formats a time as `2026-11-21-15` in the local time zone. */
function hourName(ms: number): string {
  const d = new Date(ms);
  return `${d.getFullYear()}-${two(d.getMonth() + 1)}-${two(d.getDate())}-${two(d.getHours())}`;
}

export class LogFile {
  readonly #path: string;
  readonly #nowMs: () => number;
  #descriptor: number;
  #hour: number;
  #text = '';
  #isClosed = false;

  /** Throws when the file cannot be opened. */
  constructor(path: string, nowMs: () => number) {
    this.#path = path;
    this.#nowMs = nowMs;
    makeDirectories(dirname(path));
    const last = fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? nowMs();
    this.#descriptor = fs.openSync(path, 'a');
    this.#hour = Math.floor(last / HOUR_MS);
  }

  /**
   * Buffers the line until the next `flush`. After `close`, lines are dropped, because the descriptor may have been
   * reused for a log segment.
   */
  write(line: string): void {
    if (!this.#isClosed) this.#text += line;
  }

  flush(): void {
    const text = this.#text;
    if (text === '') return;
    this.#text = '';
    try {
      const hour = Math.floor(this.#nowMs() / HOUR_MS);
      if (hour > this.#hour) this.#rotate(hour);
      fs.writeSync(this.#descriptor, text);
    } catch {
      // The same lines also go to the node's output.
    }
  }

  close(): void {
    this.flush();
    this.#isClosed = true;
    fs.closeSync(this.#descriptor);
  }

  #rotate(hour: number): void {
    const rotated = `${this.#path}.${hourName(this.#hour * HOUR_MS)}`;
    this.#hour = hour;
    try {
      // If another node has already rotated the shared file, the link fails and the new file stays in place.
      fs.linkSync(this.#path, rotated);
      fs.unlinkSync(this.#path);
    } catch {
      // Continue with the existing file.
    }
    const next = fs.openSync(this.#path, 'a');
    fs.closeSync(this.#descriptor);
    this.#descriptor = next;
  }
}
