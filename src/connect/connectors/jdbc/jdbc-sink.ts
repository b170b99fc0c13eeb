/** The PostgreSQL sink, under the class names of Debezium's and Confluent's JDBC sinks. */
import { ConfigError } from '../../../config/config-error.ts';
import type { ConfigKey, SinkConnector } from '../../plugin/plugin.ts';
import { CONFLUENT_KEYS, DEBEZIUM_KEYS } from './sink-keys.ts';
import { type Flavor, parseSettings, SettingError } from './sink-settings.ts';
import { JdbcSinkTask } from './sink-task.ts';

function jdbcSink(flavor: Flavor, className: string, keys: readonly ConfigKey[]): SinkConnector {
  return {
    type: 'sink',
    className,
    config: keys,
    async validate(config) {
      try {
        parseSettings(flavor, config);
        return [];
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        return [{ key: error instanceof SettingError ? error.configKey : 'connection.url', message: error.message }];
      }
    },
    async start(config, context) {
      const task = new JdbcSinkTask(parseSettings(flavor, config), context);
      try {
        await task.open();
        return task;
      } catch (error) {
        await task.stop();
        throw error;
      }
    },
  };
}

export const debeziumJdbcSink: SinkConnector = jdbcSink(
  'debezium',
  'io.debezium.connector.jdbc.JdbcSinkConnector',
  DEBEZIUM_KEYS,
);
export const confluentJdbcSink: SinkConnector = jdbcSink(
  'confluent',
  'io.confluent.connect.jdbc.JdbcSinkConnector',
  CONFLUENT_KEYS,
);
