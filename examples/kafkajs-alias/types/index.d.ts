export * from 'kts/kafkajs';
