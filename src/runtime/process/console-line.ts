/** Writes through the global console, for libraries whose users redirect or mock it. */
export function writeConsoleLine(method: 'error' | 'warn' | 'info' | 'log', line: string): void {
  console[method](line);
}
