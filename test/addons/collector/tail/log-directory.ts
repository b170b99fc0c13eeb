/** A temporary directory of logs, and collectors that pass its lines to a list instead of a cluster. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { startCollector } from '../../../../src/addons/collector/tail/collector.ts';
import type { Collector, CollectorOptions } from '../../../../src/addons/collector/tail/options.ts';
import { nodeFollowedFiles } from '../../../../src/runtime/files/followed-files.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

export class LogDirectory {
  readonly root = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-logs-')));
  readonly records: { value: Buffer; file: string; headers: Record<string, string> }[] = [];
  readonly warnings: string[] = [];
  runtime = nodeRuntime;
  files = nodeFollowedFiles;
  readonly #globs: readonly string[];
  /** Each write is later than the previous one and than the start of any collector, whatever the clock's resolution. */
  #writtenMs = 0;

  constructor(...globs: string[]) {
    this.#globs = globs;
    onTestFinished(() => fs.rmSync(this.root, { recursive: true }));
  }

  get lines(): string[] {
    return this.records.map(({ value }) => value.toString());
  }

  at(name: string): string {
    return path.join(this.root, name);
  }

  #create(name: string): string {
    fs.mkdirSync(path.dirname(this.at(name)), { recursive: true });
    return this.at(name);
  }

  append(name: string, content: string | Buffer, modifiedMs?: number): void {
    fs.appendFileSync(this.#create(name), content);
    this.#writtenMs = Math.max(this.#writtenMs, Date.now()) + 5;
    const seconds = (modifiedMs ?? this.#writtenMs) / 1_000;
    fs.utimesSync(this.at(name), seconds, seconds);
  }

  rename(from: string, to: string): void {
    fs.renameSync(this.at(from), this.#create(to));
  }

  /** The archive gets the present time, as it does from the kubelet. */
  compress(name: string): void {
    this.append(`${name}.gz`, gzipSync(fs.readFileSync(this.at(name))));
    fs.rmSync(this.at(name));
  }

  /** Creates or replaces a relative symbolic link. */
  link(name: string, target: string): void {
    fs.symlinkSync(path.relative(path.dirname(this.at(name)), this.at(target)), this.#create(`${name}~`));
    this.rename(`${name}~`, name);
  }

  follow(options: Partial<CollectorOptions> = {}): Collector {
    const defaults: CollectorOptions = {
      files: this.#globs.map((glob) => this.at(glob)),
      positionFile: this.at('state/positions.json'),
      warn: (message) => this.warnings.push(message.replaceAll(this.root + path.sep, '')),
      route: (line, { file, headers }) =>
        void this.records.push({ value: Buffer.from(line), file: path.relative(this.root, file), headers: headers() }),
    };
    const environment = { runtime: this.runtime, files: this.files, connect: undefined, producer: {} };
    return startCollector({ ...defaults, ...options }, environment);
  }

  /** Runs a collector to the end of the files, and returns the lines that it has read. */
  async collect(options: Partial<CollectorOptions> = {}): Promise<string[]> {
    const before = this.records.length;
    await this.follow({ ...options, once: true }).done;
    return this.lines.slice(before);
  }
}
