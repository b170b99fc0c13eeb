/** Tests BROKER_LOGGER configs, which are the node's log levels. */
import { beforeEach, describe, expect, it } from 'vitest';
import { createLogger, type Logger } from '../../src/base/logger.ts';
import { alterLoggers, describeLoggers, type LoggerChange } from '../../src/config/broker-loggers.ts';
import { KafkaError } from '../../src/protocol/kafka-error.ts';
import { LineLogger } from '../storage/support.ts';

let logger: Logger;

beforeEach(() => {
  logger = createLogger({ name: 'kafka.server.KafkaApis', nowMs: () => 0, write: () => {} });
  logger.named('kafka.log.LogManager');
});

const levels = (names: readonly string[] | null = null) =>
  describeLoggers(logger, names).map(({ name, value }) => `${name}=${value}`);

function alter(changes: readonly LoggerChange[], validateOnly = false): string | null {
  try {
    alterLoggers(logger, changes, validateOnly);
    return null;
  } catch (error) {
    if (error instanceof KafkaError) return `${error.code} ${error.message}`;
    throw error;
  }
}

const USED = ['root', 'kafka.log.LogManager', 'kafka.server.KafkaApis'];
const SET = { configOperation: 0 } as const;
const DELETE = { configOperation: 1, value: null } as const;

describe('log levels', () => {
  it('are listed with the root logger first, or filtered by name', () => {
    expect(levels().slice(0, 2)).toEqual(['root=INFO', 'kafka=INFO']);
    expect(levels(['root', 'x'])).toEqual(['root=INFO']);
  });

  it('can be set for a package', () => {
    alter([
      { name: 'kafka', value: 'WARN', ...SET },
      { name: 'kafka.log', value: 'DEBUG', ...SET },
    ]);
    expect(levels(USED)).toEqual(['root=INFO', 'kafka.log.LogManager=DEBUG', 'kafka.server.KafkaApis=WARN']);
  });

  it('cause a warning if kts does not write to the logger', () => {
    const lines: string[] = [];
    logger = createLogger({ name: 'kafka.server.KafkaApis', nowMs: () => 0, write: (line) => lines.push(line) });
    alter(['kafka.authorizer.logger', 'kafka.request.logger'].map((name) => ({ name, value: 'DEBUG', ...SET })));
    expect(lines.filter((line) => line.includes('WARN'))).toEqual([
      expect.stringContaining('kafka.request.logger has no effect'),
    ]);
  });

  it("can be set for Kafka's well-known loggers before the node uses them", () => {
    expect(alter([{ name: 'kafka.authorizer.logger', value: 'DEBUG', ...SET }])).toBe(null);
    expect(levels()).toContain('kafka.authorizer.logger=DEBUG');
  });

  it('can be set and reset', () => {
    expect(
      alter([
        { name: 'kafka.log.LogManager', value: 'TRACE', ...SET },
        { name: 'root', value: 'WARN', ...SET },
      ]),
    ).toBe(null);
    expect(levels(USED)).toEqual(['root=WARN', 'kafka.log.LogManager=TRACE', 'kafka.server.KafkaApis=WARN']);
    expect(alter([{ name: 'kafka.log.LogManager', ...DELETE }])).toBe(null);
    expect(levels(['kafka.log.LogManager'])).toEqual(['kafka.log.LogManager=WARN']);
  });

  it.each([
    [{ name: 'no.such', value: 'INFO', ...SET }, '40 Logger no.such does not exist!'],
    [{ name: 'root', ...DELETE }, '42 Removing the log level of the root logger is not allowed'],
    [
      { name: 'root', value: 'WARN', configOperation: 2 },
      '42 APPEND operation is not allowed for the BROKER_LOGGER resource',
    ],
    [
      { name: 'root', value: 'loud', ...SET },
      '40 Cannot set the log level of root to loud as it is not a supported log level. Valid log levels are DEBUG, ERROR, FATAL, INFO, TRACE, WARN',
    ],
  ])('reject %j together with the other changes in the request', (change, message) => {
    expect(alter([{ name: 'kafka.log.LogManager', value: 'DEBUG', ...SET }, change])).toBe(message);
    expect(levels(['kafka.log.LogManager'])).toEqual(['kafka.log.LogManager=INFO']);
  });

  it('are unchanged by a validate-only request', () => {
    expect(alter([{ name: 'root', value: 'WARN', ...SET }], true)).toBe(null);
    expect(levels(['root'])).toEqual(['root=INFO']);
  });

  it('are unavailable on a node that writes no log', () => {
    logger = new LineLogger();
    expect([levels(), alter([])]).toEqual([[], '42 This node has no configurable loggers.']);
  });
});
