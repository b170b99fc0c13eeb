/** The strings that all change dialogs share. */
import { formatCount } from '../format.ts';
import { defineStrings } from '../language.ts';

/** An English count with its noun, such as `1 partition` or `6 partitions`. */
export function counted(count: number | null, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

export const text = defineStrings({
  en: {
    preview: 'Preview. Nothing has changed yet.',
    checking: 'Checking with the cluster…',
    confirm: (name: string) => `Type ${name} to confirm`,
    moreRows: (count: string) => `${count} more rows are not shown.`,
    manage: 'Manage',
    cancel: 'Cancel',
    save: 'Save',
    edit: 'Edit',
    remove: 'Remove',
    actions: 'Actions',
    topic: 'Topic',
    partition: 'Partition',
    partitions: 'Partitions',
    replicationFactor: 'Replication factor',
    broker: (id: number | string) => `Broker ${id}`,
    before: 'Now',
    after: 'After',
    noChange: 'No change',
    acls: 'ACLs',
    users: 'SCRAM users',
    quotas: 'Quotas',
    reassignments: 'Reassignments',
  },
  zh: {
    preview: '预览，尚未做任何更改。',
    checking: '正在向集群确认…',
    confirm: (name) => `输入 ${name} 以确认`,
    moreRows: (count) => `另有 ${count} 行未显示。`,
    manage: '管理',
    cancel: '取消',
    save: '保存',
    edit: '编辑',
    remove: '移除',
    actions: '操作',
    topic: '主题',
    partition: '分区',
    partitions: '分区',
    replicationFactor: '副本因子',
    broker: (id) => `Broker ${id}`,
    before: '当前',
    after: '更改后',
    noChange: '无变化',
    acls: 'ACL',
    users: 'SCRAM 用户',
    quotas: '配额',
    reassignments: '分区重分配',
  },
});
