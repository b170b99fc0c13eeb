/**
 * The log levels of this broker or controller, exposed as BROKER_LOGGER configs. As in Kafka, they are not stored in
 * the metadata, so a restart resets them.
 */

import { LOG_LEVELS, type LogLevel, type LogLevels, ROOT_LOGGER } from '../base/log-levels.ts';
import type { Logger } from '../base/logger.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { DescribedConfig } from './describe-configs.ts';
import { ConfigSource } from './topic-config.ts';

export interface LoggerChange {
  readonly name: string;
  readonly value: string | null;
  /** Absent in AlterConfigs requests, which cannot alter loggers in Kafka. */
  readonly configOperation?: number;
}

const SET = 0;
const DELETE = 1;
const OPERATION_NAMES = ['SET', 'DELETE', 'APPEND', 'SUBTRACT'];

/** Kafka's tools change only listed loggers, so these are listed before the node has used them. */
const LAZY_LOGGERS = [
  'kafka.authorizer.logger',
  'kafka.log.LogCleaner',
  'kafka.server.ReplicaFetcherThread',
  'org.apache.kafka.controller',
];

/** kts writes nothing to these loggers of Kafka. They are listed so that scripts that set their levels do not fail. */
const SILENT_LOGGERS = [
  'kafka.network.RequestChannel$',
  'kafka.request.logger',
  'kafka.server.ControllerServer',
  'kafka.server.KafkaRequestHandler',
  'org.apache.kafka.server.quota.ClientQuotaManager$ThrottledChannelReaper',
  'org.apache.kafka.storage.internals.log.LogCleaner',
  'state.change.logger',
];

function levelsOf({ levels }: Logger): LogLevels | undefined {
  for (const name of [...LAZY_LOGGERS, ...SILENT_LOGGERS]) levels?.register(name);
  return levels;
}

export function describeLoggers(logger: Logger, names: readonly string[] | null): DescribedConfig[] {
  const all = levelsOf(logger)?.all() ?? [];
  return all
    .filter(([name]) => names === null || names.includes(name))
    .map(([name, value]) => ({
      name,
      value,
      readOnly: false,
      configSource: ConfigSource.DYNAMIC_BROKER_LOGGER,
      isSensitive: false,
      synonyms: [],
      configType: 0,
      documentation: null,
    }));
}

/** Applies the changes atomically: if one is invalid, none is applied. */
export function alterLoggers(logger: Logger, changes: readonly LoggerChange[], validateOnly: boolean): void {
  const levels = levelsOf(logger);
  if (levels === undefined) throw new KafkaError(ErrorCode.INVALID_REQUEST, 'This node has no configurable loggers.');
  for (const change of changes) checkChange(levels, change);
  if (validateOnly) return;
  for (const { name, value, configOperation } of changes) {
    if (configOperation === DELETE) levels.unset(name);
    else levels.set(name, value as LogLevel);
    logger.info(
      configOperation === DELETE ? `Unset the log level of ${name}` : `Updated the log level of ${name} to ${value}`,
    );
    if (configOperation === SET && SILENT_LOGGERS.includes(name)) {
      logger.warn(`The log level of ${name} has no effect, because kts does not write to that logger.`);
    }
  }
}

/**
 * Rejects a request for another node's configs. `unexpected` is the start of Kafka's message, which depends on the
 * resource type.
 */
export function checkNodeName(nodeId: number, name: string, unexpected: string): void {
  if (!/^-?\d+$/.test(name)) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `Node id must be an integer, but it is: ${name}`);
  }
  if (Number(name) !== nodeId) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `${unexpected} ${nodeId}, but received ${name}`);
  }
}

interface LoggerResource {
  readonly resourceName: string;
  readonly configs: readonly LoggerChange[];
}

/** Applies a client's logger change. The resource name must be this node's id. */
export function alterLoggersOf(
  nodeId: number,
  logger: Logger,
  { resourceName, configs }: LoggerResource,
  validateOnly: boolean,
): void {
  checkNodeName(nodeId, resourceName, 'Unexpected node id. Expected');
  alterLoggers(logger, configs, validateOnly);
}

function checkChange(levels: LogLevels, { name, value, configOperation }: LoggerChange): void {
  if (configOperation !== SET && configOperation !== DELETE) {
    const operation = OPERATION_NAMES[configOperation ?? SET] ?? String(configOperation);
    const message = `${operation} operation is not allowed for the BROKER_LOGGER resource`;
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
  }
  if (!levels.has(name)) throw new KafkaError(ErrorCode.INVALID_CONFIG, `Logger ${name} does not exist!`);
  if (configOperation === DELETE && name === ROOT_LOGGER) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Removing the log level of the root logger is not allowed');
  }
  if (configOperation === SET && !(LOG_LEVELS as readonly (string | null)[]).includes(value)) {
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Cannot set the log level of ${name} to ${value} as it is not a supported log level. ` +
        `Valid log levels are ${LOG_LEVELS.join(', ')}`,
    );
  }
}
