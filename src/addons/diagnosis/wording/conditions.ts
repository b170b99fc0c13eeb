/** The possible causes that the user must confirm before a repair that loses data. */

export const CONDITIONS = {
  'bad-record': {
    en: "Only if the consumer's log shows that this record itself is invalid (not that a schema, decryption key or codec is missing, or that a service is down)",
    dashboard:
      "Skip the message only if the consumer's log shows that the message itself is invalid. Do not skip it if a schema, decryption key or codec is missing, or if a service is down.",
    zh: '只有当消费者的日志表明消息本身无效时，才跳过该消息。如果是缺少 Schema、解密密钥或编解码器，或某个服务不可用，请勿跳过。',
  },
  'dead-producer': {
    en: 'Only if the producer is gone for good',
    dashboard: 'Abort the transaction only if the producer is gone for good.',
    zh: '只有确认生产者不会再恢复时，才中止事务。',
  },
  'wrong-commit': {
    en: 'Only if the group has handled every record in the log',
    dashboard: 'Reset to the end only if the group has handled every message in the log.',
    zh: '只有当该组已处理日志中的所有消息时，才重置到末尾。',
  },
};

export type Condition = keyof typeof CONDITIONS;
