package adapter;

import static net.bytebuddy.matcher.ElementMatchers.isDeclaredBy;
import static net.bytebuddy.matcher.ElementMatchers.isOverriddenFrom;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.isStatic;
import static net.bytebuddy.matcher.ElementMatchers.nameContains;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static net.bytebuddy.matcher.ElementMatchers.not;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.KeyPair;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import kafka.api.EndToEndAuthorizationTest;
import kafka.api.QuotaTestClients;
import kafka.server.BaseRequestTest;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.utils.Logging;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.implementation.MethodDelegation;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.implementation.bind.annotation.AllArguments;
import net.bytebuddy.implementation.bind.annotation.Argument;
import net.bytebuddy.implementation.bind.annotation.Origin;
import net.bytebuddy.implementation.bind.annotation.RuntimeType;
import net.bytebuddy.implementation.bind.annotation.SuperCall;
import net.bytebuddy.implementation.bind.annotation.This;
import net.bytebuddy.matcher.ElementMatcher;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.test.TestKitNodes;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.server.ServerSocketFactory;
import org.apache.kafka.server.UncleanLeaderElectionTest;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.test.TestSslUtils;

/**
 * Writes altered copies of a few Kafka classes, which go first on the class path. No test method is altered.
 *
 * Arguments: the output directory, and the test jar of the earlier release.
 */
public final class Patch {
  /** Leaves Kafka's own nodes in place, to check a test or the rest of the adapter. */
  static final boolean ON_KAFKA = Boolean.getBoolean("adapter.kafka");

  private static File output;

  public static void main(String[] args) throws IOException {
    output = new File(args[0]);
    ElementMatcher.Junction<MethodDescription> kept = isOverriddenFrom(Logging.class)
        .or(nameContains("$"))
        .or(namedOneOf("sharedServer", "time", "lock", "logContext", "clusterId", "socketServerFirstBoundPortFuture"));
    for (var server : List.of(BrokerServer.class, ControllerServer.class)) {
      redirect(server, not(kept).and(isPublic()).and(not(isStatic())), ServerCall.class);
    }
    redirect(ClusterConfig.class, named("metadataVersion"), ReleasedMetadataVersion.class);
    redirect(MetadataVersion.class, named("latestTesting"), ReleasedMetadataVersion.class);
    redirect(ApiMessageType.class, named("highestSupportedVersion"), ReleasedApiVersion.class);
    redirect(KafkaConfig.class, named("nonInternalValues"), DescribedKeys.class);
    redirect(ServerSocketFactory.INSTANCE.getClass(), named("openServerSocket"), Listen.class);
    redirect(Selector.class, named("doConnect"), ClientConnect.class);
    redirect(BaseRequestTest.class, named("connect"), SocketConnect.class);
    redirect(TestSslUtils.class, named("generateKeyPair"), KeyPairs.class);
    redirect(EndToEndAuthorizationTest.class, named("confirmReauthenticationMetrics"), JmxCheck.class);
    redirect(QuotaTestClients.class, named("verifyThrottleTimeRequestChannelMetric"), JmxCheck.class);
    redirect(UncleanLeaderElectionTest.class, named("getLeaderElectionCount"), UncleanElections.class);
    redirect(TestKitNodes.Builder.class, named("setCombined"), SeparateRoles.class);
    // A stand-in is a subclass, and this class is final.
    new ByteBuddy().redefine(KafkaRaftClient.class).modifiers(Modifier.PUBLIC).make().saveIn(output);
    stubKerberosServer();
    OlderTests.install(new File(args[1]), output);
  }

  private static void redirect(Class<?> type, ElementMatcher.Junction<MethodDescription> methods, Class<?> target)
      throws IOException {
    new ByteBuddy()
        .rebase(type)
        .method(methods.and(isDeclaredBy(type)))
        .intercept(MethodDelegation.withDefaultConfiguration().filter(named("call")).to(target))
        .make()
        .saveIn(output);
  }

  /** Every SASL test loads this class for its default configuration. The real one needs a directory server's jars. */
  private static void stubKerberosServer() throws IOException {
    new ByteBuddy()
        .subclass(Object.class)
        .name("org.apache.kafka.security.minikdc.MiniKdc")
        .defineMethod("createConfig", Properties.class, Modifier.PUBLIC | Modifier.STATIC)
        .intercept(StubMethod.INSTANCE)
        .make()
        .saveIn(output);
  }

  /** Calls to a broker or a controller go to its stand-in, except those of its own constructor. */
  public static final class ServerCall {
    @RuntimeType
    public static Object call(
        @This Object server, @Origin Method method, @AllArguments Object[] args, @SuperCall Callable<?> original)
        throws Throwable {
      if (ON_KAFKA || isBeingConstructed(server.getClass().getName())) return original.call();
      return StandIn.call(new ServerStandIn(server), method, args);
    }

    private static boolean isBeingConstructed(String type) {
      return StackWalker.getInstance().walk(frames -> frames
          .limit(30)
          .anyMatch(frame -> frame.getClassName().equals(type) && frame.getMethodName().equals("<init>")));
    }
  }

  /** The tests default to an unreleased metadata version. They get the latest released one. */
  public static final class ReleasedMetadataVersion {
    public static MetadataVersion call(@SuperCall Callable<MetadataVersion> original) throws Exception {
      var version = original.call();
      return version.isProduction() ? version : MetadataVersion.LATEST_PRODUCTION;
    }
  }

  /** Unreleased API versions are neither sent nor expected. */
  public static final class ReleasedApiVersion {
    public static short call(
        @This ApiMessageType api, @Argument(0) boolean withUnreleased, @SuperCall Callable<Short> original)
        throws Exception {
      return withUnreleased ? api.highestSupportedVersion(false) : original.call();
    }
  }

  /** Tests compare these keys with those that a broker describes, which include the one that the adapter sets. */
  public static final class DescribedKeys {
    public static Map<String, ?> call(@SuperCall Callable<Map<String, ?>> original) throws Exception {
      var values = new HashMap<String, Object>(original.call());
      if (!ON_KAFKA) values.put(NodeMetrics.PORT_KEY, null);
      return values;
    }
  }

  /** These classes ask only for combined nodes and then stop brokers, which kts cannot do without their controllers. */
  public static final class SeparateRoles {
    public static TestKitNodes.Builder call(
        @This TestKitNodes.Builder builder, @SuperCall Callable<TestKitNodes.Builder> original) throws Exception {
      return Main.className.matches(".*\\.(TransactionsTest|ResetConsumerGroupOffsetTest)") ? builder : original.call();
    }
  }

  public static final class Listen {
    public static ServerSocketChannel call(@Argument(1) InetSocketAddress address) throws IOException {
      var channel = Ports.bind(address.getPort());
      channel.configureBlocking(false);
      return channel;
    }
  }

  /**
   * Confines clients to the nodes of their own test. Some tests connect to a port that they assume to be closed, and a
   * client that a failed test left running could create topics on the later nodes that reuse its ports.
   */
  public static final class ClientConnect {
    private static final Map<Selector, Integer> TEST_NUMBERS = Collections.synchronizedMap(new WeakHashMap<>());

    public static boolean call(
        @This Selector client,
        @Argument(0) SocketChannel channel,
        @Argument(1) InetSocketAddress address,
        @SuperCall Callable<Boolean> original)
        throws Exception {
      boolean isLeaked = TEST_NUMBERS.computeIfAbsent(client, unused -> Main.testNumber) != Main.testNumber;
      if (isLeaked || !Ports.isReserved(address)) throw new ConnectException(address + " is not a node of this test");
      if (Principals.userAt(address.getPort()).isEmpty()) return original.call();
      channel.configureBlocking(true);
      channel.connect(address);
      Principals.authenticate(channel.socket());
      channel.configureBlocking(false);
      return true;
    }
  }

  public static final class SocketConnect {
    public static Socket call(@SuperCall Callable<Socket> original) throws Exception {
      var socket = original.call();
      Principals.authenticate(socket);
      return socket;
    }
  }

  /** Generating keys takes longer than most tests. The keys within a test differ, and the next test reuses them. */
  public static final class KeyPairs {
    private static final Map<String, KeyPair> GENERATED = new HashMap<>();
    private static int used;

    public static synchronized KeyPair call(@Argument(0) String algorithm, @SuperCall Callable<KeyPair> original)
        throws Exception {
      var slot = algorithm + used++;
      if (!GENERATED.containsKey(slot)) GENERATED.put(slot, original.call());
      return GENERATED.get(slot);
    }

    static synchronized void rewind() {
      used = 0;
    }
  }

  /** Reads the controllers' metric instead of the JVM's JMX registry. */
  public static final class UncleanElections {
    public static long call(@SuperCall Callable<Long> original) throws Exception {
      if (ON_KAFKA) return original.call();
      var metric = "kafka_controller_controllerstats_uncleanleaderelections_total";
      return KtsNode.all().stream().mapToLong(node -> node.metrics.value(metric).orElse(0L)).sum();
    }
  }

  /** Skips a helper that many tests call between their other assertions, and that reads the JVM's JMX registry. */
  public static final class JmxCheck {
    public static void call() {}
  }
}
