/** Words the warnings of `admin/warnings` in the page's language. */
import type { Names, RetentionLoss, WarningFacts } from '../../../../admin/warnings/warning.ts';
import type { PreviewWarning } from '../../server/changes/change.ts';
import { formatCount, formatCountOf } from '../format.ts';
import { defineStrings } from '../language.ts';

type Wording = { readonly [Kind in WarningFacts['kind']]: (facts: WarningFacts & { kind: Kind }) => string };

const en = ({ names, count }: Names) =>
  `${names.join(', ')}${count > names.length ? ` and ${formatCount(count - names.length)} more` : ''}`;
const zh = ({ names, count }: Names) =>
  `${names.join('、')}${count > names.length ? ` 等 ${formatCount(count)} 个` : ''}`;

function englishLoss({ topics, records, isEstimate, isPartial, unreadBy, areGroupsPartial }: RetentionLoss): string {
  const amount = `${isEstimate ? 'about' : 'up to'} ${formatCountOf(records, 'message')}`;
  return [
    `This ${records === 0 ? 'may permanently delete messages' : `permanently deletes ${amount}`} of ${en(topics)}.`,
    isPartial && 'Some partitions could not be measured and are not counted.',
    unreadBy.count > 0 && `These groups have not read them all: ${en(unreadBy)}.`,
    areGroupsPartial && 'Some groups could not be checked.',
  ]
    .filter(Boolean)
    .join(' ');
}

function chineseLoss({ topics, records, isEstimate, isPartial, unreadBy, areGroupsPartial }: RetentionLoss): string {
  const amount = records === 0 ? '的' : `${isEstimate ? '约' : '最多'} ${formatCount(records)} 条`;
  return [
    `${records === 0 ? '可能' : '将'}永久删除 ${zh(topics)} 中${amount}消息。`,
    isPartial && '部分分区无法测量，未计入其中。',
    unreadBy.count > 0 && `以下消费者组尚未读完这些消息：${zh(unreadBy)}。`,
    areGroupsPartial && '部分消费者组未能检查。',
  ]
    .filter(Boolean)
    .join('');
}

const wording = defineStrings<Wording>({
  en: {
    'literal-asterisk': ({ value, prefix }) =>
      `“${value}” matches only a name that contains this asterisk. ${prefix === null ? 'An ACL matches one name, a prefix, or with * alone all names.' : `Enter “${prefix}” and set Match to Prefix.`}`,
    'prefix-asterisk': ({ value, prefix }) =>
      `The prefix “${value}” matches only names that contain this asterisk.${prefix === null ? '' : ` Enter “${prefix}”.`}`,
    'topic-name': ({ value }) =>
      `“${value}” matches no topic, because topic names have only letters, digits, “.”, “_” and “-”. An ACL takes no list and no regex.`,
    'principal-type': ({ value }) =>
      `${value} matches no client. Principals have the form User:NAME, unless the brokers use a custom principal builder.`,
    'principal-list': ({ value }) => `“${value}” is a single user with a comma in the name. Add one ACL per user.`,
    'principal-asterisk': ({ value }) =>
      `“${value}” is a single user with an asterisk in the name. The only wildcard is User:*.`,
    'principal-quotes': ({ value }) => `In ${value}, the quotation marks and spaces are part of the user name.`,
    host: ({ value, address }) =>
      `“${value}” matches no client address, so this ACL applies to nobody. Use ${address ?? 'an IP address, or a range such as 10.0.0.0/8'}.`,
    'retention-deletes': englishLoss,
    'retention-unit': ({ key, ms }) => `${key}=${ms} means ${ms} milliseconds, not seconds, hours or days.`,
    'retention-ignored': ({ topics }) =>
      `Retention has no effect on ${en(topics)}, because cleanup.policy does not include delete.`,
    'compaction-starts': ({ topics }) =>
      `Compaction permanently deletes all but the latest message of each key in ${en(topics)}. Their number is unknown. Messages without a key will be rejected.`,
    'compaction-stops': ({ topics }) =>
      `Compaction stops for ${en(topics)}, so retention can delete the latest message of a key.`,
    'remote-deletes': ({ topics }) =>
      `Turning off remote storage permanently deletes the messages of ${en(topics)} that are only stored there. Their number is unknown. To keep them, leave it on and set remote.log.copy.disable=true, local.retention.ms=-2 and local.retention.bytes=-2 instead.`,
    'min-isr-above-replicas': ({ topics, minIsr }) =>
      `min.insync.replicas=${minIsr} exceeds the replication factor of ${en(topics)}. Writes with acks=all then need every replica and get no more copies, and older Kafka brokers reject them.`,
    'min-isr-above-isr': ({ topics, minIsr }) =>
      `Writes with acks=all to ${en(topics)} will fail until ${minIsr} replicas are in sync.`,
    overridden: ({ key, topics }) => `${key} does not apply to topics that have their own value: ${en(topics)}.`,
    'unclean-election': () =>
      'An out-of-sync replica can then become the leader, which loses the messages that it lacks.',
    'static-config': ({ key }) => `${key} is read only at start-up. Change it in the node’s properties file.`,
    'unknown-config': ({ key }) => `${key} is not a known config. It has no effect unless a plug-in reads it.`,
    'keys-move': ({ isCertain }) =>
      `${isCertain ? 'The messages have keys, and' : 'If the messages have keys,'} most keys will map to another partition, so their order is not kept across this change.`,
    unchecked: ({ reason }) => `The effect on existing topics could not be checked: ${reason}`,
  },
  zh: {
    'literal-asterisk': ({ value, prefix }) =>
      `“${value}”只匹配本身带有该星号的名称。${prefix === null ? 'ACL 只能匹配完整名称、前缀，或用单独的 * 匹配所有名称。' : `请输入“${prefix}”，并将匹配方式设为“前缀”。`}`,
    'prefix-asterisk': ({ value, prefix }) =>
      `前缀“${value}”只匹配本身带有该星号的名称。${prefix === null ? '' : `请输入“${prefix}”。`}`,
    'topic-name': ({ value }) =>
      `“${value}”不匹配任何主题：主题名称只能包含字母、数字、“.”、“_”和“-”。ACL 不支持列表或正则表达式。`,
    'principal-type': ({ value }) =>
      `${value} 不匹配任何客户端。除非 Broker 使用自定义的主体构建器，主体的格式应为 User:NAME。`,
    'principal-list': ({ value }) => `“${value}”是名称中带逗号的单个用户。请为每个用户分别添加 ACL。`,
    'principal-asterisk': ({ value }) => `“${value}”是名称中带星号的单个用户。唯一的通配写法是 User:*。`,
    'principal-quotes': ({ value }) => `${value} 中的引号和空格会被视为用户名的一部分。`,
    host: ({ value, address }) =>
      `“${value}”不匹配任何客户端地址，因此该 ACL 不会生效。请使用 ${address ?? 'IP 地址或 10.0.0.0/8 这样的网段'}。`,
    'retention-deletes': chineseLoss,
    'retention-unit': ({ key, ms }) => `${key}=${ms} 表示 ${ms} 毫秒，而不是秒、小时或天。`,
    'retention-ignored': ({ topics }) => `cleanup.policy 不包含 delete，因此保留设置对 ${zh(topics)} 无效。`,
    'compaction-starts': ({ topics }) =>
      `日志压实将永久删除 ${zh(topics)} 中每个键除最新一条以外的消息（数量未知），没有键的消息将被拒绝。`,
    'compaction-stops': ({ topics }) => `${zh(topics)} 将不再压实，键的最新消息也可能因保留设置而被删除。`,
    'remote-deletes': ({ topics }) =>
      `关闭远程存储将永久删除 ${zh(topics)} 中仅存于远程的消息（数量未知）。如需保留，请保持开启，并改为设置 remote.log.copy.disable=true、local.retention.ms=-2 和 local.retention.bytes=-2。`,
    'min-isr-above-replicas': ({ topics, minIsr }) =>
      `min.insync.replicas=${minIsr} 超过了 ${zh(topics)} 的副本因子。acks=all 的写入将需要全部副本，但不会得到更多副本；较旧的 Kafka Broker 会拒绝这些写入。`,
    'min-isr-above-isr': ({ topics, minIsr }) =>
      `在 ${minIsr} 个副本同步之前，对 ${zh(topics)} 的 acks=all 写入将失败。`,
    overridden: ({ key, topics }) => `${key} 不适用于已单独设置该值的主题：${zh(topics)}。`,
    'unclean-election': () => '未同步的副本将可以成为 Leader，它缺少的消息会因此丢失。',
    'static-config': ({ key }) => `${key} 只在启动时读取。请在节点的配置文件中修改。`,
    'unknown-config': ({ key }) => `${key} 不是已知的配置项。除非有插件读取，否则不会生效。`,
    'keys-move': ({ isCertain }) =>
      `${isCertain ? '消息带有键，' : '如果消息带有键，'}大多数键将映射到其他分区，更改前后的消息不保证顺序。`,
    unchecked: ({ reason }) => `无法检查此更改对现有主题的影响：${reason}`,
  },
});

export function warningText(warning: PreviewWarning): string {
  const word = (wording as Readonly<Record<string, ((facts: never) => string) | undefined>>)[warning.kind];
  return word?.(warning as never) ?? warning.message;
}
