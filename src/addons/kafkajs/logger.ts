/** Namespaced loggers, and the default log function, which writes one line of JSON per entry. */

import { nodeClock } from '../../runtime/node/node-time.ts';
import { writeConsoleLine } from '../../runtime/process/console-line.ts';
import { nodeProcesses } from '../../runtime/process/processes.ts';
import { logLevel } from './enums.ts';
import type { LogEntry, Logger, logCreator } from './types/config.ts';

type Label = keyof typeof logLevel;

const CONSOLE_METHODS = { ERROR: 'error', WARN: 'warn', INFO: 'info', DEBUG: 'log' } as const;

function writeJson({ namespace, label, log }: LogEntry): void {
  const message = namespace ? `[${namespace}] ${log.message}` : log.message;
  writeConsoleLine(
    CONSOLE_METHODS[label as Exclude<Label, 'NOTHING'>],
    JSON.stringify({ level: label, ...log, message }),
  );
}

/** KAFKAJS_LOG_LEVEL takes precedence over the program's level. */
function effectiveLevel(level: logLevel): logLevel {
  return logLevel[nodeProcesses.env['KAFKAJS_LOG_LEVEL']?.toUpperCase() as Label] ?? level;
}

export function createLogger(rootLevel: logLevel = logLevel.INFO, creator: logCreator = () => writeJson): Logger {
  const write = creator(effectiveLevel(rootLevel));
  const loggerOf = (namespace: string | undefined, initial: logLevel): Logger => {
    let current = effectiveLevel(initial);
    const method = (label: Label) => (message: string, extra?: object) => {
      const level = logLevel[label];
      if (level > current) return;
      const timestamp = new Date(nodeClock.nowMs()).toISOString();
      write({ namespace: namespace as string, level, label, log: { timestamp, logger: 'kafkajs', message, ...extra } });
    };
    return {
      info: method('INFO'),
      error: method('ERROR'),
      warn: method('WARN'),
      debug: method('DEBUG'),
      namespace: (name, level) => loggerOf(name, level ?? current),
      setLogLevel: (level) => {
        current = level;
      },
    };
  };
  return loggerOf(undefined, rootLevel);
}
