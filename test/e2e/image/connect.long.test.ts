/** The image in place of confluentinc/cp-kafka-connect. */
import { describe, expect, it } from 'vitest';
import { hasImage, IMAGE_TIMEOUT_MS, inImage } from '../../support/image.ts';

const VARIABLES = [
  'CONNECT_BOOTSTRAP_SERVERS=kafka:9092',
  'CONNECT_REST_ADVERTISED_HOST_NAME=connect',
  'CONNECT_GROUP_ID=compose',
  ...['CONFIG', 'OFFSET', 'STATUS'].flatMap((kind) => [
    `CONNECT_${kind}_STORAGE_TOPIC=docker-${kind.toLowerCase()}`,
    `CONNECT_${kind}_STORAGE_REPLICATION_FACTOR=1`,
  ]),
  'CONNECT_KEY_CONVERTER=org.apache.kafka.connect.storage.StringConverter',
  'CONNECT_VALUE_CONVERTER=org.apache.kafka.connect.storage.StringConverter',
  'CONNECT_PLUGIN_PATH=/usr/share/java,/usr/share/confluent-hub-components',
  'CONNECT_LOG4J_LOGGERS=org.reflections=ERROR',
  'CONNECT_KTS_ALLOWED_PATHS=/home/appuser',
].join(' ');

describe.runIf(hasImage())('Kafka Connect in the image', { timeout: IMAGE_TIMEOUT_MS }, () => {
  it("runs a connector with the variables and the start script of Confluent's image", async () => {
    const { text } = await inImage(`
echo '127.0.0.2 kafka connect' >/hosts && echo '127.0.0.1 localhost' >>/hosts && mount --bind /hosts /etc/hosts
container ${VARIABLES} -- /etc/confluent/docker/run
until curl -s -o /dev/null http://connect:8083; do kill -0 $node || { cat /log; exit 1; }; sleep 0.2; done
as_user env ${VARIABLES} kts ready --timeout 200 2>/dev/null || echo 'unhealthy without a broker'
container KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092 --
until (export ${VARIABLES}; healthy) 2>/dev/null; do sleep 0.2; done
echo hello >/home/appuser/input
curl -s -o /dev/null -w '%{http_code}\\n' -X PUT http://connect:8083/connectors/lines/config \\
  --json '{"connector.class":"FileStreamSource","file":"/home/appuser/input","topic":"lines"}'
until kts topics --list --bootstrap-server kafka:9092 | grep -qx lines; do sleep 0.2; done
kts console-consumer lines --from-beginning --max-messages 1 --bootstrap-server kafka:9092 2>/dev/null
curl -s http://connect:8083/connectors/lines/status | grep -o '"worker_id":"[^"]*"' | sort -u
`);
    expect(text).toBe('unhealthy without a broker\n201\nhello\n"worker_id":"connect:8083"\n');
  });
});
