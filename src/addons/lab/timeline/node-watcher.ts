/** Explains the starts and stops of nodes, the quorum's elections and the controller's decisions. */
import type { MetadataImage } from '../../../metadata/image.ts';
import { allNodes, quorumNodeView } from '../../testing/inspection/quorum.ts';
import type { QuorumNodeView } from '../../testing/inspection/view-types.ts';
import type { TestNodes } from '../../testing/nodes/test-nodes.ts';
import type { Finding } from './finding.ts';
import { metadataChanges } from './metadata-changes.ts';
import type { SeenRequest } from './seen-request.ts';

export class NodeWatcher {
  readonly #nodes: TestNodes;
  readonly #states = new Map<number, QuorumNodeView>();
  #image: MetadataImage;

  constructor(nodes: TestNodes) {
    this.#nodes = nodes;
    this.#image = nodes.image;
  }

  *check(): Iterable<Finding> {
    const { image, brokers } = this.#nodes;
    for (const node of allNodes(this.#nodes)) {
      const after = quorumNodeView(node);
      const before = this.#states.get(node.id) ?? after;
      this.#states.set(node.id, after);
      const isStopped = after.state === 'stopped';
      if (isStopped !== (before.state === 'stopped')) {
        const [en, zh] = brokers.includes(node) ? ['Broker', 'Broker'] : ['Controller', '控制器'];
        yield {
          kind: 'node',
          en: `${en} ${node.id} ${isStopped ? 'stopped; its files remain' : 'is starting from its files'}.`,
          zh: `${zh} ${node.id} ${isStopped ? '已停止，它的文件仍在' : '正在用原有的文件启动'}。`,
        };
      }
      if (after.isVoter) yield* electionSteps(before, after);
    }
    // A new controller may not have applied everything that its predecessor had.
    if (image.offset <= this.#image.offset) return;
    yield* metadataChanges(this.#image, image);
    this.#image = image;
  }
}

function* electionSteps(before: QuorumNodeView, after: QuorumNodeView): Iterable<Finding> {
  const { id, epoch, role, votedFor, leader } = after;
  const isNew = (field: 'role' | 'votedFor' | 'leader') => epoch !== before.epoch || after[field] !== before[field];
  const isVote = ({ api, partitions: [vote] }: SeenRequest) =>
    api === 'Vote' &&
    vote?.fields['replicaEpoch'] === epoch &&
    vote.fields['replicaId'] === votedFor &&
    !vote.fields['preVote'];
  if (before.role === 'leader' && before.state === 'running' && isNew('role')) {
    yield {
      kind: 'quorum',
      en: `Controller ${id} gave up the leadership that it held in epoch ${before.epoch}.`,
      zh: `控制器 ${id} 放弃了它在 Epoch ${before.epoch} 的 Leader 身份。`,
    };
  }
  if (votedFor !== null && isNew('votedFor')) {
    yield {
      kind: 'vote',
      en: `Controller ${id} ${votedFor === id ? 'became a candidate and voted for itself' : `voted for controller ${votedFor}`} in epoch ${epoch}.`,
      zh: `控制器 ${id} 在 Epoch ${epoch} ${votedFor === id ? '成为候选者，并投票给自己' : `投票给控制器 ${votedFor}`}。`,
      isCause: (request) => isVote(request) && request.node.id === id,
    };
  }
  if (role === 'leader' && isNew('role')) {
    yield {
      kind: 'quorum',
      en: `Controller ${id} won a majority of the votes, and leads the quorum in epoch ${epoch}.`,
      zh: `控制器 ${id} 获得多数票，在 Epoch ${epoch} 成为仲裁的 Leader。`,
      isCause: isVote,
      followsResponse: true,
    };
  }
  if (role === 'follower' && isNew('leader')) {
    yield {
      kind: 'quorum',
      subject: `${id} ${epoch}`,
      en: `Controller ${id} follows controller ${leader} in epoch ${epoch}.`,
      zh: `控制器 ${id} 在 Epoch ${epoch} 跟随控制器 ${leader}。`,
      isCause: ({ api, node }) => api === 'BeginQuorumEpoch' && node.id === id,
    };
  }
}
