/** The Chinese wording for what clients write, create and connect. */
import type { AreaText } from '../../../../../diagnosis/area-text.ts';
import type { SampleCause, TrafficArea } from '../../../../../diagnosis/traffic/causes.ts';
import { formatCount, formatDuration } from '../../../format.ts';

const PARTS = { key: '键', value: '值' };
const FORMATS = {
  json: 'JSON',
  quoted: '带引号的 JSON 字符串',
  schema: 'Schema Registry 格式',
  text: '纯文本或无效的 JSON',
  binary: '二进制数据',
};

const seen = ({ count, sampled, partition, offset }: SampleCause) =>
  `抽样的 ${formatCount(sampled)} 条消息中有 ${formatCount(count)} 条如此，例如分区 ${partition} 的位移 ${offset}。`;

const piledUp = (noun: string) => (one: { pattern: string; count: number; added: number }) =>
  [
    `名为 ${one.pattern} 的${noun}不断累积`,
    `现有 ${formatCount(one.count)} 个，其中 ${formatCount(one.added)} 个是观察期间创建的。`,
  ] as const;

export const TRAFFIC_TEXT: AreaText<TrafficArea> = {
  causes: {
    'placeholders-written': (one) => [
      `写入 ${one.topic} 的${PARTS[one.part]}只是占位内容`,
      '内容为空，或是“null”“undefined”“[object Object]”之类的文本。',
      one.part === 'key' ? '这样的键只对应一个分区，压实也只保留它的最后一个值。' : '',
      seen(one),
    ],
    'formats-mixed': (one) => [
      `${one.topic} 的${PARTS[one.part]}格式不一致`,
      `原有格式为“${FORMATS[one.earlierFormat]}”，后来又出现了“${FORMATS[one.format]}”。`,
      seen(one),
    ],
    'fields-changed': (one) => [`${one.topic} 有 JSON 字段消失或改变了类型`, seen(one)],
    'records-repeated': (one) => [`相同的消息被重复写入 ${one.topic}`, seen(one)],
    'records-unordered': (one) => [`${one.topic} 中同一个键的旧消息排在新消息之后`, seen(one)],
    'deletes-ineffective': (one) => [
      `${one.topic} 中的删除不会移除键`,
      one.isCompacted
        ? '这些键的最新值是空字符串或文本“null”，而不是墓碑消息，因此压实会保留它们。'
        : '该主题收到了墓碑消息（值为 null），但未启用压实。',
      seen(one),
    ],
    'keys-unsuitable': ({ topic, isConstant, sampled }) =>
      isConstant
        ? [
            `${topic} 抽样的 ${formatCount(sampled)} 条消息使用同一个键`,
            '一个键只对应一个分区，压实也只保留它的最后一个值。',
          ]
        : [
            `压实主题 ${topic} 抽样的 ${formatCount(sampled)} 条消息中没有重复的键`,
            '这对大表是正常的。如果键从不重复，压实就无法释放空间。',
          ],
    'ids-churning': ({ topic, kind, count, sampled }) => [
      `客户端不断为 ${topic} 创建新的${kind === 'producer' ? '生产者' : ' Schema'}`,
      `抽样的 ${formatCount(sampled)} 条消息中有 ${formatCount(count)} 个新 ID，每个都会占用${kind === 'producer' ? ' Broker 的内存，直到过期' : ' Schema Registry 和消费者的内存'}。`,
    ],
    'transactions-aborting': ({ topic, count, sampled }) => [
      `${topic} 的多数事务被中止`,
      `${formatCount(sampled)} 个新事务标记中有 ${formatCount(count)} 个是中止标记，read_committed 消费者不会收到这些消息。`,
      '生产者可能主动中止、在提交前重启，或超过了 transaction.timeout.ms。',
    ],
    'schema-unknown': ({ topic, schemaId }) => [
      `${topic} 使用的 Schema ID ${schemaId} 不在本集群的 Schema Registry 中`,
      '使用该 Schema Registry 的消费者无法解码这些消息。',
    ],
    'traffic-stopped': ({ topic, silentForMs }) => [
      `生产者已停止写入 ${topic}`,
      `原本稳定的流量已中断 ${formatDuration(silentForMs)}，消费者仍在等待。`,
    ],
    'partitions-unused': ({ topic, count, partitionCount }) => [
      `${topic} 的 ${formatCount(partitionCount)} 个分区中有 ${formatCount(count)} 个没有写入`,
      '写入的键足够多，本应覆盖所有分区。',
    ],
    'topic-misnamed': ({ topic, group, other }) => [
      `生产者写入 ${topic}，而 ${group} 在等待 ${other}`,
      '前一个主题没有消费者组读取，后一个主题没有新消息。',
    ],
    'keys-misaligned': ({ topic, group, other }) => [
      `相同的键位于 ${topic} 和 ${other} 的不同分区`,
      `${group} 同时读取这两个主题。如果不重新分区就做关联，会漏掉匹配。`,
    ],
    'dead-letter-partitions': ({ topic, source, count, needed }) => [
      `${topic} 有 ${formatCount(count)} 个分区，而源主题 ${source} 有 ${formatCount(needed)} 个`,
      '有消费者组卡在只有源主题才有的分区上。沿用分区号的错误处理器在此会写入失败。',
    ],
    'segments-too-small': ({ topic, segmentMs }) => [
      `${topic} 每隔 ${formatDuration(segmentMs)}就新建一个日志段`,
      '按其保留期限，每个分区可能超过 10,000 个日志段，从而耗尽 Broker 的文件句柄或内存。',
    ],
    'tombstones-expiring': ({ topic, group, retentionMs }) => [
      `${group} 可能错过 ${topic} 中的删除`,
      `它落后的时间超过了 delete.retention.ms（${formatDuration(retentionMs)}），压实会在此之后清除墓碑消息。`,
    ],
    'groups-leaking': piledUp('消费者组'),
    'topics-leaking': piledUp('主题'),
    'members-leaking': ({ group, count, added }) => [
      `${group} 的成员不断增加`,
      `现有 ${formatCount(count)} 个成员，超过分区数的两倍。最近加入了 ${formatCount(added)} 个，且没有成员离开。`,
    ],
    'connections-leaking': ({ broker, address, count, idle }) => [
      `Broker ${broker} 有 ${formatCount(count)} 个连接来自${address ? ` ${address}` : '同一地址'}`,
      `其中 ${formatCount(idle)} 个处于空闲状态。可能是应用创建客户端后没有关闭，也可能是大量低流量客户端共用该地址。`,
    ],
    'requests-flooding': ({ broker, address, clientId, api, perSecond }) => [
      `有客户端每秒向 Broker ${broker} 发送 ${formatCount(perSecond)} 个元数据或位移查询`,
      `最近一次请求是 ${api}${address ? `，来自 ${address} 上的客户端“${clientId}”` : ''}。`,
    ],
    'commits-flooding': ({ groups, perSecond }) => [
      `消费者每秒向位移主题的一个分区提交 ${formatCount(perSecond)} 个位移`,
      `使用该分区的消费者组：${groups.join('、')}。`,
    ],
  },
  possibleCauses: {
    'failure-requeued': '消费者把消息写回了该主题，例如在处理失败之后。暂停它后重复即会停止。',
    'sent-twice': '生产者在未启用幂等时重试，或有两个实例发送相同的输入。请在其日志中查找超时。',
    'source-reread': '连接器或轮询程序在重复读取相同的输入。请检查它是否保存了读取位置。',
    'repeated-on-purpose': '这些消息是心跳、快照或测试数据。此时无需处理。',
  },
  advice: {
    'fix-serializer': '检查生产者的序列化器和最近的发布，并确认所有消费者都能读取其写入的内容',
    'find-resender': '找出写入重复消息的客户端，限制其重试次数，并把持续失败的消息发往死信主题',
    'keep-order': '如果顺序重要，请让每个键只由一个生产者写入，设置 enable.idempotence=true，并检查生产者的时钟',
    'send-tombstones': '要删除键，请发送 null 值，并确认序列化器不会改写它',
    'review-cleanup-policy':
      '如果该主题用作表，请检查其 cleanup.policy（压实会删除每个键的历史值）；否则请确认消费者能处理 null 值',
    'choose-key': '确认键能够标识消息所描述的实体',
    'reuse-clients': '生产者和消费者应只创建一次并复用，不要为每个请求新建。被替换的实例要关闭',
    'reuse-names': '如非有意，请使用固定的名称，不要在每次请求或重启时生成。各自需要全部消息的消费者不能共用一个组',
    'reuse-schemas': '检查生产者是否为每条消息生成 Schema，例如名称或默认值在不断变化',
    'match-registry': '让生产者和消费者使用同一个 Schema Registry。如果 Schema 已丢失或未被镜像，请按原 ID 导入',
    'check-producers': '如非有意，请检查生产者或源连接器的日志',
    'refresh-partitions': '检查是否指定了固定分区或自定义分区器。生产者要在 metadata.max.age.ms 之后才会发现新增的分区',
    'match-topic-names': '核对生产者和消费者配置中的主题名',
    'co-partition': '如需关联，请对其中一个输入重新分区，或使用分区数和分区器都相同的主题',
    'fit-dead-letter-topic': '把该主题的分区数增加到与源主题相同，或让生产者自行选择分区',
    'roll-later': '调高 segment.ms（单位为毫秒）',
    'keep-tombstones': '调高 delete.retention.ms。已错过删除的消费者需要重建状态',
    'cache-lookups': '检查是否在循环中不停查询，或每条消息都查询一次，并核对 metadata.max.age.ms 和 retry.backoff.ms',
    'commit-less': '每批或每隔几秒提交一次，不要在每条消息或每次拉取后提交。这样做之后，崩溃时重复处理的消息会增多',
  },
  checks: { leaks: '消费者组和主题泄漏', 'schema-ids': 'Schema ID', 'client-load': '连接泄漏和请求风暴' },
};
