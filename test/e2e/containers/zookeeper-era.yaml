# A file for Confluent's images of ZooKeeper and Kafka, with only the image names changed.
x-broker: &broker
  KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0

services:
  zookeeper:
    image: kts
    volumes: ['zookeeper:/var/lib/zookeeper/data']
    environment:
      ZOOKEEPER_CLIENT_PORT: 2181
      ZOOKEEPER_TICK_TIME: 2000
  kafka-1:
    image: kts
    depends_on: [zookeeper]
    ports: ['127.0.0.1:9092:9092']
    volumes: ['kafka-1:/var/lib/kafka/data']
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:29092,PLAINTEXT_HOST://localhost:9092
  kafka-2:
    image: kts
    depends_on: [zookeeper]
    ports: ['127.0.0.1:9192:9192']
    volumes: ['kafka-2:/var/lib/kafka/data']
    environment:
      <<: *broker
      KAFKA_BROKER_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:29092,PLAINTEXT_HOST://localhost:9192

volumes:
  zookeeper:
  kafka-1:
  kafka-2:
