/** Read-only views of a test cluster's inside. Each call is synchronous, so it shows all nodes at the same instant. */
import { compareNames } from '../../../base/sorted.ts';
import { isInternalTopic } from '../../../coordinator/internal-topics.ts';
import type { Cluster } from '../cluster.ts';
import { Clients } from './clients.ts';
import { viewFiles } from './files.ts';
import { commitsOf, groupNames, viewGroup } from './groups.ts';
import { mapPage, pageOf } from './page.ts';
import { allNodes, viewQuorum } from './quorum.ts';
import { partitionState, viewReplicas } from './replicas.ts';
import type {
  ClusterViews,
  FilesQuery,
  FilesView,
  GroupView,
  Overview,
  Page,
  PartitionState,
  QuorumQuery,
  QuorumView,
  ReplicasQuery,
  ReplicasView,
} from './view-types.ts';

export class Inspector implements ClusterViews {
  readonly cluster: Cluster;
  readonly #clients = new Clients();

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    cluster.observers.add((exchange) => this.#clients.observe(exchange));
  }

  overview(): Overview {
    const { nodes } = this.cluster;
    const { image, network, brokers, controllers } = nodes;
    const topics = Array.from(image.topics.values(), ({ name, partitions }) => {
      return { name, partitions: partitions.length, isInternal: isInternalTopic(name) };
    }).sort((a, b) => Number(a.isInternal) - Number(b.isInternal) || compareNames(a.name, b.name));
    return {
      nodes: allNodes(nodes).map((node) => ({
        id: node.id,
        state: node.state,
        isBroker: brokers.includes(node),
        isController: controllers.includes(node),
        isFenced: image.brokers.get(node.id)?.fenced === true,
        cutFrom: network.cutsOf(node.id).filter((peer) => peer !== 'kit'),
      })),
      topics: pageOf(topics),
      groups: pageOf(groupNames(nodes)),
      clients: pageOf(this.#clients.views()),
    };
  }

  partitions(topic: string, from = 0): Page<PartitionState> | null {
    const { nodes } = this.cluster;
    const partitions = nodes.image.topics.byName(topic)?.partitions;
    return partitions ? mapPage(pageOf(partitions, from), (image) => partitionState(nodes, topic, image)) : null;
  }

  replicas(query: ReplicasQuery): ReplicasView | null {
    const { nodes } = this.cluster;
    const view = viewReplicas(nodes, query);
    return view && { ...view, commits: commitsOf(nodes, query) };
  }

  files(query: FilesQuery): FilesView | null {
    return viewFiles(this.cluster.nodes, query);
  }

  group(group: string, from = 0): GroupView | null {
    return viewGroup(this.cluster.nodes, group, from);
  }

  quorum(query: QuorumQuery = {}): QuorumView {
    return viewQuorum(this.cluster.nodes, query);
  }
}
