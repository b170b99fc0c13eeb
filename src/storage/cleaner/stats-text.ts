/** Formats the statistics that Kafka logs after a cleaning. */
import type { CleanerStats } from './cleaner-job.ts';

const MEGABYTE = 1024 * 1024;

export function statsText(name: string, from: number, stats: CleanerStats): string {
  const { bytesRead, bytesWritten, recordsRead, recordsWritten, seconds, mapSeconds } = stats;
  const cleanSeconds = seconds - mapSeconds;
  const share = (part: number) => fixed((100 * part) / seconds);
  return [
    `\n\tLog cleaner cleaned log ${name} (dirty section = [${from}, ${stats.endOffset}])`,
    `\t${mb(bytesRead)} MB of log processed in ${fixed(seconds)} seconds (${mb(bytesRead / seconds)} MB/sec).`,
    `\tIndexed ${mb(stats.mapBytesRead)} MB in ${fixed(mapSeconds)} seconds (${mb(stats.mapBytesRead / mapSeconds)} Mb/sec, ${share(mapSeconds)}% of total time)`,
    `\tBuffer utilization: ${fixed(100 * stats.mapUtilization)}%`,
    `\tCleaned ${mb(bytesRead)} MB in ${fixed(cleanSeconds)} seconds (${mb(bytesRead / cleanSeconds)} Mb/sec, ${share(cleanSeconds)}% of total time)`,
    `\tStart size: ${mb(bytesRead)} MB (${count(recordsRead)} messages)`,
    `\tEnd size: ${mb(bytesWritten)} MB (${count(recordsWritten)} messages)`,
    `\t${reduction(bytesRead, bytesWritten)}% size reduction (${reduction(recordsRead, recordsWritten)}% fewer messages)\n`,
  ].join('\n');
}

function reduction(before: number, after: number): string {
  return fixed(100 * (1 - after / before));
}

function mb(bytes: number): string {
  return count(bytes / MEGABYTE, 1);
}

function fixed(value: number): string {
  return Number.isFinite(value) ? value.toFixed(1) : '0.0';
}

function count(value: number, digits = 0): string {
  if (!Number.isFinite(value)) return '0';
  return value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits });
}
