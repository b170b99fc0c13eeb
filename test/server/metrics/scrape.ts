/** Scrapes a node's metrics as Prometheus does. */
import { expect } from 'vitest';

/** The metrics URL from the node's log. */
export function metricsAddress(lines: readonly string[]): string {
  const [, address] = /Metrics are served at (\S+)/.exec(lines.join('\n')) ?? [];
  return address ?? expect.fail('the node does not say where its metrics are');
}

/** Returns the value of each series. */
export async function scrape(lines: readonly string[]): Promise<Map<string, number>> {
  const text = await (await fetch(metricsAddress(lines))).text();
  const series = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(series.map((line) => [line.slice(0, line.lastIndexOf(' ')), Number(line.split(' ').at(-1))]));
}
