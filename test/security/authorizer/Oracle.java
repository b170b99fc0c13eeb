import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Runs Kafka's StandardAuthorizer on the queries from stdin: a world is a line of its settings, lines of its ACLs, then
 * lines of queries, with tab-separated fields. Results go to the authorizer's log, except those for a whole
 * resource type, which it does not log and which go to stdout.
 */
public class Oracle {
  record Context(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
    public String listenerName() { return "SASL"; }
    public SecurityProtocol securityProtocol() { return SecurityProtocol.SASL_PLAINTEXT; }
    public int requestType() { return 0; }
    public int requestVersion() { return 0; }
    public String clientId() { return "oracle"; }
    public int correlationId() { return 0; }
  }

  static Context context(String principal, String host) throws Exception {
    int colon = principal.indexOf(':');
    KafkaPrincipal who = new KafkaPrincipal(principal.substring(0, colon), principal.substring(colon + 1));
    return new Context(who, InetAddress.getByName(host));
  }

  public static void main(String[] args) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Map<String, Object> settings = new HashMap<>();
    Map<Uuid, StandardAcl> acls = new HashMap<>();
    StandardAuthorizer authorizer = null;
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] f = line.split("\t", -1);
      if (f[0].equals("world")) {
        settings = new HashMap<>(Map.of("allow.everyone.if.no.acl.found", f[1], "super.users", f[2], "node.id", "1"));
        acls = new HashMap<>();
        authorizer = null;
        System.out.println("world");
      } else if (f[0].equals("acl")) {
        acls.put(Uuid.randomUuid(), new StandardAcl(ResourceType.fromCode(Byte.parseByte(f[1])), f[2],
            PatternType.fromCode(Byte.parseByte(f[3])), f[4], f[5], AclOperation.fromCode(Byte.parseByte(f[6])),
            AclPermissionType.fromCode(Byte.parseByte(f[7]))));
      } else {
        if (authorizer == null) {
          authorizer = new StandardAuthorizer();
          authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
          authorizer.configure(settings);
          authorizer.loadSnapshot(acls);
          authorizer.completeInitialLoad();
        }
        Context who = context(f[1], f[2]);
        AclOperation operation = AclOperation.fromCode(Byte.parseByte(f[3]));
        ResourceType type = ResourceType.fromCode(Byte.parseByte(f[4]));
        if (f[0].equals("any")) {
          System.out.println("any = " + authorizer.authorizeByResourceType(who, operation, type));
        } else {
          ResourcePattern resource = new ResourcePattern(type, f[5], PatternType.LITERAL);
          authorizer.authorize(who, List.of(new Action(operation, resource, 1, true, true)));
        }
      }
    }
  }
}
