/** Runs one application under the built `kts chaos`, and compares the report with the catalogue. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import type { ChaosFinding, ChaosReport } from '../../../src/addons/testing/api/chaos-types.ts';
import { MISTAKES } from '../../../src/addons/testing/chaos/mistakes.ts';
import type { Application } from './catalogue.ts';

const BIN = path.resolve(import.meta.dirname, '../../../bin/kts.js');
const TIMEOUT_MS = 600_000;

export interface TrialOptions {
  /** Receives a new directory with the report and the output. */
  readonly directory: string;
  /** The variables with which Python finds confluent-kafka. */
  readonly env: Readonly<Record<string, string>>;
  readonly bin?: string | undefined;
  /** More options for `kts chaos`. */
  readonly args: readonly string[];
}

export interface Trial {
  readonly application: Application;
  readonly verdict: string;
  readonly findings: readonly string[];
  readonly isExpected: boolean;
  readonly seconds: number;
  readonly seed: number | undefined;
  /** The file with the output of `kts chaos`. The report is next to it. */
  readonly log: string;
}

export async function runTrial(application: Application, options: TrialOptions): Promise<Trial> {
  const { name, variant, file, argument } = application;
  const directory = fs.mkdtempSync(path.join(options.directory, `${name}-${variant}-`));
  const log = path.join(directory, 'output.log');
  const reportFile = path.join(directory, 'report.json');
  const args = [
    ...[options.bin ?? BIN, 'chaos', '--input', 'orders', '--output', 'invoices', '--report', reportFile],
    ...[...application.options, ...options.args, '--'],
    ...[file.endsWith('.py') ? 'python3' : process.execPath, path.join(import.meta.dirname, file), argument],
  ];
  fs.writeFileSync(reportFile, '');
  const output = fs.openSync(log, 'w');
  const startMs = performance.now();
  const env = { ...process.env, ...options.env };
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', output, output], timeout: TIMEOUT_MS });
  await once(child, 'exit').finally(() => fs.closeSync(output));
  const seconds = Math.round((performance.now() - startMs) / 1000);

  const report = JSON.parse(fs.readFileSync(reportFile, 'utf8') || '{}') as Partial<ChaosReport>;
  const verdict = report.verdict ?? 'no report';
  const findings = [
    ...Object.entries(report).flatMap(([kind, value]) => ((value as ChaosFinding)?.count > 0 ? kind : [])),
    ...Object.entries(MISTAKES).flatMap(([name, text]) => (report.likelyMistakes?.includes(text) ? name : [])),
  ];
  const isFound = verdict === 'failed' && application.findings.some((kind) => findings.includes(kind));
  // Every input record is valid, so a correct application writes no dead letter.
  const isExpected = variant === 'mistake' ? isFound : verdict === 'passed' && !findings.includes('deadLettered');
  return { application, verdict, findings, isExpected, seconds, seed: report.seed, log };
}
