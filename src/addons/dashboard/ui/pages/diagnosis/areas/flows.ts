/** The Chinese wording for split keys, loops and dead letters. */
import type { AreaText } from '../../../../../diagnosis/area-text.ts';
import type { FlowArea } from '../../../../../diagnosis/flows/causes.ts';
import { formatCount } from '../../../format.ts';
import { sentences } from './phrases.ts';

export const FLOW_TEXT: AreaText<FlowArea> = {
  causes: {
    'keys-split': ({ topic, keys, sampledKeys, earlierPartitions, isCompacted }) => [
      `${topic} 的键分散在不同分区`,
      sentences(
        `抽样的 ${formatCount(sampledKeys)} 个键中有 ${formatCount(keys)} 个位于两个分区，原因是${earlierPartitions === null ? '生产者使用了不同的分区器' : `增加过分区（原为 ${earlierPartitions} 个）`}。`,
        isCompacted ? '压实会在每个分区各保留一个值，读取方可能得到过期的值。' : '同一个键的消息可能被乱序消费。',
      ),
    ],
    'records-looping': ({ topic, copies, hasFailed }) => [
      `相同的消息被反复写入 ${topic}`,
      `样本中同一条消息出现了 ${formatCount(copies)} 次，键、值和${hasFailed ? '首次失败的位置' : '时间戳'}均相同。`,
    ],
    'topics-looping': ({ topic, prefix, count }) => [
      '镜像复制了自己生成的主题',
      `前缀“${prefix}”在 ${formatCount(count)} 个主题名中重复出现，例如 ${topic}。`,
    ],
    'dead-letter-flood': ({ topic, source, share }) => [
      `${source} 约 ${Math.round(100 * share)}% 的消息进入了 ${topic}`,
      '消费者仍在前进，但未能处理这些消息。',
    ],
  },
  possibleCauses: {
    'copied-back': '镜像或应用把该主题的消息又写回了该主题。暂停它后重复即会停止。',
    'input-resent': '生产者在反复发送相同的输入。请检查它是否保存了读取位置。',
  },
  advice: {
    'align-partitioners':
      '让该主题的所有生产者使用同一种分区器。要与 Java 一致，请在 librdkafka 中设置 partitioner=murmur2_random，在 KafkaJS 2 中使用 DefaultPartitioner。此更改会改变键所在的分区，请勿应用于生产者的其他主题',
    'rewrite-keys': '先暂停生产者，把每个键的当前值写入新主题，再将生产者和消费者迁移过去',
    'break-mirror-loop': '确认每个镜像的源和目标不同，且没有镜像或应用直接或经由其他集群读取自己写入的主题',
    'limit-retries': '限制重试次数，并确认没有程序自动把死信发回原主题',
    'read-dead-letters': '在主题页面查看错误，修复消费者或生产者后再重放消息',
  },
  checks: { 'record-samples': '消息抽样', 'unsampled-records': '流量较小的主题中的消息' },
};
