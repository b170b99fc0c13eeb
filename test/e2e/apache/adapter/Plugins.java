package adapter;

import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/** Replaces the tests' Java plugins with settings that have the same effect, where there are any. */
final class Plugins {
  private static final String SERVER_RULES = "RULE:^O=A server,.*$/server/,RULE:^.*,CN=super-user$/server/,";

  private static final Map<String, Map<String, String>> EQUIVALENTS = Map.of(
      "kafka.api.SslEndToEndAuthorizationTest$TestPrincipalBuilder",
      Map.of("ssl.principal.mapping.rules", SERVER_RULES + "DEFAULT"),
      "kafka.api.SslAdminIntegrationTest$TestPrincipalBuilder",
      Map.of("ssl.principal.mapping.rules", SERVER_RULES + "RULE:^.*,CN=client$/client/,RULE:^.*$/ANONYMOUS/"),
      // This subclass adds hooks that only a few tests use.
      "kafka.api.SslAdminIntegrationTest$TestableStandardAuthorizer",
      Map.of("authorizer.class.name", StandardAuthorizer.class.getName()),
      // Every client is anonymous, and this authorizer allows anonymous clients everything.
      "kafka.server.AlterCredentialsTest$TestPrincipalBuilderReturningAuthorized",
      Map.of(),
      "kafka.server.AlterCredentialsTest$TestStandardAuthorizer",
      Map.of("authorizer.class.name", StandardAuthorizer.class.getName(), "super.users", "User:ANONYMOUS"));

  static boolean hasEquivalent(String className) {
    return EQUIVALENTS.containsKey(className);
  }

  static void replace(Map<String, String> properties) {
    Map.copyOf(properties).forEach((key, value) -> {
      if (hasEquivalent(value)) {
        properties.remove(key);
        properties.putAll(EQUIVALENTS.get(value));
      } else if (Arrays.stream(value.split(",")).map(String::trim).anyMatch(Plugins::isTestClass)) {
        throw new Unsupported("needs a Java plugin in " + key);
      }
    });
  }

  private static boolean isTestClass(String name) {
    if (!name.matches("[\\w$]+(\\.[\\w$]+)+")) return false;
    var url = ClassLoader.getSystemResource(name.replace('.', '/') + ".class");
    return url != null && url.toString().matches(".*-test(-fixtures)?\\.jar!.*");
  }
}
