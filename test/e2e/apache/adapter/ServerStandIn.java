package adapter;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kafka.raft.KafkaRaftManager;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.DelegationTokenData;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.common.KRaftVersion;
import scala.Option;

/**
 * Stands in for a BrokerServer or a ControllerServer, and for its SocketServer and KafkaApis. The public methods have
 * the names of Kafka's, and read the node's metadata log, directories and metrics.
 */
final class ServerStandIn {
  private final Object server;
  private final KtsNode node;

  ServerStandIn(Object server) {
    this.server = server;
    node = KtsNode.of(
        server instanceof BrokerServer broker ? broker.sharedServer() : ((ControllerServer) server).sharedServer());
  }

  @SuppressWarnings("unchecked")
  public void startup() throws IOException, InterruptedException {
    node.shared.loader_$eq(StandIn.of(MetadataLoader.class, raftManager()));
    node.shared.raftManager_$eq(StandIn.of(KafkaRaftManager.class, raftManager()));
    node.start();
    if (server instanceof ControllerServer controller) {
      controller.socketServerFirstBoundPortFuture().complete(node.controllerPort());
    }
  }

  public void shutdown() throws InterruptedException {
    boolean isTearingDown = Thread.currentThread().getName().startsWith("kafka-cluster-test-kit-");
    if (isTearingDown) node.kill();
    else if (node.isBroker() && node.isController()) throw new Unsupported("stops one role of a combined node");
    else node.stop();
  }

  public void shutdown(Duration timeout) throws InterruptedException {
    shutdown();
  }

  public void awaitShutdown() {}

  public boolean isShutdown() {
    return !node.isRunning();
  }

  public BrokerState brokerState() {
    return node.isRunning() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING;
  }

  public int brokerId() {
    return node.config.nodeId();
  }

  public int boundPort(ListenerName listener) {
    return node.ports.getOrDefault(listener.value(), -1);
  }

  /** Tests poll this object to learn that a dynamic config has reached the node. */
  public KafkaConfig config() {
    var current = new HashMap<>(node.given);
    current.putAll(node.metadata.configs(ConfigResource.Type.BROKER, ""));
    current.putAll(node.metadata.configs(ConfigResource.Type.BROKER, Integer.toString(brokerId())));
    if (!current.equals(node.config.originals())) node.config.updateCurrentConfig(current);
    return node.config;
  }

  public Object socketServer() {
    return this;
  }

  public Object dataPlaneRequestProcessor() {
    return this;
  }

  public int connectionCount(InetAddress address) {
    var listeners = node.metrics.samples("kafka_server_socketservermetrics_connection_count");
    return (int) listeners.mapToDouble(NodeMetrics.Sample::value).sum();
  }

  public Object logManager() {
    return new LogsStandIn(node, this);
  }

  public Object replicaManager() {
    return new ReplicasStandIn(node, this);
  }

  public Object controller() {
    return new ControllerStandIn(node);
  }

  public Object raftManager() {
    return new RaftStandIn(node);
  }

  public Object quotaManagers() {
    return new QuotasStandIn(node, this).managers();
  }

  public Object quotas() {
    return quotaManagers();
  }

  public Object connectionQuotas() {
    return new QuotasStandIn(node, this);
  }

  public Metrics metrics() {
    return new QuotasStandIn(node, this).metrics();
  }

  public boolean isConsumerGroupProtocolEnabled() {
    return node.config.getList("group.coordinator.rebalance.protocols").contains("consumer")
        && node.metadata.image().features().finalizedVersions().getOrDefault("group.version", (short) 0) > 0;
  }

  public InvocationHandler metadataCache() {
    return (self, method, args) -> {
      var cache = new KRaftMetadataCache(brokerId(), () -> KRaftVersion.KRAFT_VERSION_0);
      cache.setImage(node.metadata.image());
      return method.invoke(cache, args);
    };
  }

  public Object lifecycleManager() {
    return new Object() {
      public long brokerEpoch() {
        return node.metadata.image().cluster().broker(brokerId()).epoch();
      }
    };
  }

  public Object registrationsPublisher() {
    return new Object() {
      public Object controllers() {
        return node.metadata.image().cluster().controllers();
      }
    };
  }

  public Object groupCoordinator() {
    return new Object() {
      /** The tests create the offsets topic themselves, with these configs. */
      public Object groupMetadataTopicConfigs() {
        var segmentBytes = node.config.getInt("offsets.topic.segment.bytes").toString();
        return Map.of("cleanup.policy", "compact", "compression.type", "producer", "segment.bytes", segmentBytes);
      }
    };
  }

  public Object authorizerPlugin() {
    if (node.given.getOrDefault("authorizer.class.name", "").isEmpty()) return Option.empty();
    var authorizer = StandIn.of(Authorizer.class, new AuthorizerStandIn(node));
    return Option.apply(Plugin.wrapInstance(authorizer, null, "authorizer.class.name"));
  }

  public Object tokenCache() {
    return new Object() {
      public Object tokens() {
        var tokens = node.metadata.image().delegationTokens().tokens().values();
        return tokens.stream().map(DelegationTokenData::tokenInformation).toList();
      }
    };
  }

  public CredentialProvider credentialProvider() throws ReflectiveOperationException {
    var provider = new CredentialProvider(List.of(), null);
    // Tests read this final field directly.
    var field = CredentialProvider.class.getField("credentialCache");
    field.setAccessible(true);
    field.set(provider, StandIn.of(CredentialCache.class, new Object() {
      public Object cache(String mechanism, Class<?> credentialType) {
        return new ScramUsers(node, ScramMechanism.fromMechanismName(mechanism));
      }
    }));
    return provider;
  }

  private record ScramUsers(KtsNode node, ScramMechanism mechanism) {
    public Object get(String user) {
      var stored = node.metadata.image().scram().mechanisms().getOrDefault(mechanism, Map.of()).get(user);
      return stored == null ? null : stored.toCredential();
    }
  }
}
