/**
 * The log of a node, in the layout of Kafka's log4j pattern `[%d] %p %m (%c)%n`, so that tools that read Kafka's
 * server.log can read it. Engine code receives a Logger; it never prints.
 */
import { type LogLevel, LogLevels } from './log-levels.ts';
import { escapeControl } from './printable.ts';

export interface Logger {
  /** The levels shared by this logger and those derived from it. Absent for the silent logger. */
  readonly levels?: LogLevels;
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  error(message: string, cause?: unknown): void;
  /** Returns a logger for another class name, such as `kafka.log.LogManager`. */
  named(name: string): Logger;
}

const RANK: Record<LogLevel, number> = { TRACE: 0, DEBUG: 1, INFO: 2, WARN: 3, ERROR: 4, FATAL: 5 };

/** Control characters other than the tab, and Unicode's line separators. With these, a client could forge log lines. */
const UNSAFE = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u2028\u2029]/g;

function escapeUnsafe(character: string): string {
  return character > '\u00ff' ? `\\u${character.charCodeAt(0).toString(16)}` : escapeControl(character);
}

export interface LoggerOptions {
  readonly name: string;
  readonly level?: LogLevel;
  /** Levels that are shared with other loggers. `level` applies only to loggers without a level of their own. */
  readonly levels?: LogLevels;
  readonly nowMs: () => number;
  /** Receives whole lines, newline included. */
  readonly write: (line: string) => void;
  /** Called after each warning and error, so that they are not lost. Absent if `write` does not buffer. */
  readonly flush?: () => void;
}

/** Formats a time as `2026-11-21 15:39:40,123` in the local time zone. */
export function logTimestamp(ms: number): string {
  const d = new Date(ms);
  const two = (n: number) => (n < 10 ? `0${n}` : String(n));
  const date = `${d.getFullYear()}-${two(d.getMonth() + 1)}-${two(d.getDate())}`;
  const time = `${two(d.getHours())}:${two(d.getMinutes())}:${two(d.getSeconds())}`;
  return `${date} ${time},${String(d.getMilliseconds()).padStart(3, '0')}`;
}

/** Returns the message of a thrown value on one line. */
export function causeText(cause: unknown): string {
  const text = cause instanceof Error ? cause.message : String(cause);
  return text.replace(/\s*\n\s*/g, ' ');
}

export function createLogger(options: LoggerOptions): Logger {
  const levels = options.levels ?? new LogLevels(options.level ?? 'INFO');
  levels.register(options.name);
  const put = (level: LogLevel, message: string): void => {
    if (RANK[level] < RANK[levels.levelOf(options.name)]) return;
    options.write(
      `[${logTimestamp(options.nowMs())}] ${level} ${message.replace(UNSAFE, escapeUnsafe)} (${options.name})\n`,
    );
    if (RANK[level] >= RANK.WARN) options.flush?.();
  };
  return {
    levels,
    debug: (message) => put('DEBUG', message),
    info: (message) => put('INFO', message),
    warn: (message) => put('WARN', message),
    error: (message, cause) => put('ERROR', cause === undefined ? message : `${message}: ${causeText(cause)}`),
    named: (name) => createLogger({ ...options, levels, name }),
  };
}

/** Discards everything. */
export const SILENT_LOGGER: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  named: () => SILENT_LOGGER,
};
