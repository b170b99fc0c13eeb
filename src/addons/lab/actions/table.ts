/** One row per action: what it does, and how the timeline reports it. */
import { rollSegments, runCompaction, runRetention } from '../../testing/events/logs.ts';
import { CONTROLLER_ID } from '../../testing/nodes/layout.ts';
import type { ActionOf, LabAction } from '../action-types.ts';
import type { Session } from '../session.ts';
import type { Sentence } from '../timeline/event-types.ts';
import * as faults from './faults.ts';
import { addPartitions, createTopic, elect, setConfig } from './topics.ts';

/** A reset replaces the session, so the lab performs it. */
export type SessionAction = Exclude<LabAction, { readonly type: 'reset' }>;

interface Row<Action> {
  readonly run: (session: Session, action: Action) => unknown;
  /** Only for actions that the timeline cannot derive from the nodes. */
  readonly note?: (action: Action) => Sentence;
}

const en = (id: number): string => `${id < CONTROLLER_ID ? 'broker' : 'controller'} ${id}`;
const zh = (id: number): string => `${id < CONTROLLER_ID ? ' Broker' : '控制器'} ${id}`;

const BROKER_CUT_OFF: Sentence = {
  en: ' The lab closes its client connections, and skips the wait for broker.session.timeout.ms (normally 9 seconds).',
  zh: '实验室会断开它的客户端连接，并跳过 broker.session.timeout.ms（通常为 9 秒）的等待。',
};

const ROWS: { readonly [Type in SessionAction['type']]: Row<ActionOf<Type>> } = {
  createTopic: { run: ({ stage }, action) => createTopic(stage, action) },
  addPartitions: { run: ({ stage }, action) => addPartitions(stage, action) },
  setConfig: {
    run: ({ stage }, action) => setConfig(stage, action),
    note: ({ topic, key, value }) => ({
      en: `You set ${key}=${value} on ${topic}.`,
      zh: `你为 ${topic} 设置了 ${key}=${value}。`,
    }),
  },
  elect: { run: ({ stage }, action) => elect(stage, action) },
  send: { run: ({ producers }, action) => producers.send(action) },
  sendMany: { run: ({ producers }, action) => producers.sendMany(action) },
  commitTransaction: { run: ({ producers }) => producers.endTransaction('commit') },
  abortTransaction: { run: ({ producers }) => producers.endTransaction('abort') },
  addConsumer: { run: ({ consumers }, action) => consumers.add(action) },
  poll: {
    run: ({ consumers }, { name, max }) => consumers.poll(name, max),
    note: ({ name }) => ({ en: `You let ${name} poll for records.`, zh: `你让 ${name} 拉取了一次消息。` }),
  },
  commit: { run: ({ consumers }, { name }) => consumers.commit(name) },
  removeConsumer: { run: ({ consumers }, { name }) => consumers.remove(name) },
  crashConsumer: {
    run: ({ consumers }, { name }) => consumers.crash(name),
    note: ({ name }) => ({
      en: `You crashed ${name}, and the lab evicted it without waiting for its session to time out.`,
      zh: `你让 ${name} 崩溃了，实验室没有等会话超时就把它移出了消费者组。`,
    }),
  },
  kill: {
    run: ({ stage }, { node }) => faults.kill(stage, node),
    note: ({ node }) => ({ en: `You killed ${en(node)}.`, zh: `你杀掉了${zh(node)}。` }),
  },
  start: { run: ({ stage }, { node }) => faults.start(stage, node) },
  cutOff: {
    run: ({ stage }, { node }) => faults.cutOff(stage, node),
    note: ({ node }) => ({
      en: `You cut ${en(node)} off from the other nodes.${node < CONTROLLER_ID ? BROKER_CUT_OFF.en : ''}`,
      zh: `你切断了${zh(node)} 与其他节点的网络。${node < CONTROLLER_ID ? BROKER_CUT_OFF.zh : ''}`,
    }),
  },
  heal: {
    run: ({ stage }, { node }) => faults.heal(stage, node),
    note: ({ node }) => ({ en: `You reconnected ${en(node)}.`, zh: `你恢复了${zh(node)} 的网络。` }),
  },
  pause: {
    run: ({ stage }, { node }) => faults.pause(stage, node),
    note: ({ node }) => ({ en: `You paused replication on ${en(node)}.`, zh: `你暂停了${zh(node)} 的复制。` }),
  },
  resume: {
    run: ({ stage }, { node }) => faults.resume(stage, node),
    note: ({ node }) => ({ en: `You resumed replication on ${en(node)}.`, zh: `你恢复了${zh(node)} 的复制。` }),
  },
  expireFollowers: {
    run: ({ stage }) => faults.expireFollowers(stage),
    note: () => ({ en: 'You let replica.lag.time.max.ms pass.', zh: '你让 replica.lag.time.max.ms 到期了。' }),
  },
  roll: { run: ({ stage }, { topic }) => rollSegments(stage.nodes, topic) },
  compact: {
    run: ({ stage }, { topic }) => runCompaction(stage.nodes, topic, { rolls: false }),
    note: ({ topic }) => ({
      en: `You ran the cleaner on the closed segments of ${topic}.`,
      zh: `你对 ${topic} 已关闭的日志段运行了日志压实。`,
    }),
  },
  retention: {
    run: ({ stage }, { topic }) => runRetention(stage.nodes, topic, { rolls: false }),
    note: ({ topic }) => ({ en: `You ran the retention check on ${topic}.`, zh: `你对 ${topic} 运行了保留策略检查。` }),
  },
};

export function rowOf({ type }: SessionAction): Row<SessionAction> {
  return ROWS[type] as Row<SessionAction>;
}
