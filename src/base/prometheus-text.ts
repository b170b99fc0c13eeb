/** Prometheus' text format. */

export const PROMETHEUS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

export function labelValue(text: string): string {
  return /["\\\n]/.test(text) ? text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n') : text;
}

export function familyHeader(name: string, help: string, type: string): string {
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
}
