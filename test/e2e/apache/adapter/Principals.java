package adapter;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.utils.Utils;

/**
 * Stands in for the Java principal builders with which tests give identities to plaintext connections. Such a listener
 * uses SASL with unsecured OAuth tokens instead. The adapter asks the test's builder for the principal, and
 * authenticates each new connection before the test uses it.
 */
final class Principals {
  private static final String BUILDER_KEY = "principal.builder.class";
  private static final String MECHANISM = "OAUTHBEARER";

  /** Switches each plaintext listener that has a builder to SASL. */
  static void configure(KtsNode node, Map<String, String> properties) {
    var config = node.config;
    var protocols = new StringJoiner(",");
    boolean isChanged = false;
    for (var entry : config.effectiveListenerSecurityProtocolMap().entrySet()) {
      var listener = entry.getKey();
      boolean isControllerListener = config.controllerListenerNames().contains(listener.value());
      var user = userOf(isControllerListener ? controllerOr(node) : node, listener);
      protocols.add(listener.value() + ":" + (user.isPresent() ? SecurityProtocol.SASL_PLAINTEXT : entry.getValue()));
      if (user.isEmpty()) continue;
      isChanged = true;
      properties.put(listener.configPrefix() + "sasl.enabled.mechanisms", MECHANISM);
      properties.put(
          listener.saslMechanismConfigPrefix(MECHANISM) + "sasl.jaas.config",
          OAuthBearerLoginModule.class.getName() + " required unsecuredLoginStringClaim_sub=\"" + user.get() + "\";");
      if (isControllerListener) properties.put("sasl.mechanism.controller.protocol", MECHANISM);
      if (listener.equals(config.interBrokerListenerName())) {
        properties.remove("security.inter.broker.protocol");
        properties.put("inter.broker.listener.name", listener.value());
        properties.put("sasl.mechanism.inter.broker.protocol", MECHANISM);
      }
    }
    if (!isChanged) return;
    properties.put("listener.security.protocol.map", protocols.toString());
    properties.keySet().removeIf(key -> key.endsWith(BUILDER_KEY));
  }

  private static KtsNode controllerOr(KtsNode fallback) {
    return KtsNode.all().stream().filter(KtsNode::isController).findFirst().orElse(fallback);
  }

  /** The user that a new connection to this port must authenticate as, if its listener was switched. */
  static Optional<String> userAt(int port) {
    for (var node : KtsNode.all()) {
      for (var listener : node.ports.entrySet()) {
        if (listener.getValue() == port) return userOf(node, new ListenerName(listener.getKey()));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> userOf(KtsNode node, ListenerName listener) {
    var protocol = node.config.effectiveListenerSecurityProtocolMap().get(listener);
    var name = node.given.getOrDefault(listener.configPrefix() + BUILDER_KEY, node.given.get(BUILDER_KEY));
    boolean isListening = node.given.get("listeners").contains(listener.value() + "://");
    if (protocol != SecurityProtocol.PLAINTEXT || name == null || !isListening) return Optional.empty();
    if (Plugins.hasEquivalent(name)) return Optional.empty();
    try {
      var context = new PlaintextAuthenticationContext(InetAddress.getLoopbackAddress(), listener.value());
      return Optional.of(Utils.newInstance(name, KafkaPrincipalBuilder.class).build(context).getName());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Does nothing on a listener that was not switched. */
  static void authenticate(Socket socket) throws IOException {
    var user = userAt(socket.getPort());
    if (user.isEmpty()) return;
    long expirySeconds = System.currentTimeMillis() / 1000 + 3600;
    var claims = "{\"sub\":\"%s\",\"exp\":%d}".formatted(user.get(), expirySeconds);
    var token = base64("{\"alg\":\"none\"}") + "." + base64(claims) + ".";
    var message = Utils.utf8("n,,\1auth=Bearer " + token + "\1\1");
    var handshake = new SaslHandshakeRequestData().setMechanism(MECHANISM);
    Requests.send(socket, new SaslHandshakeRequest(handshake, (short) 1));
    var authentication = new SaslAuthenticateRequestData().setAuthBytes(message);
    Requests.send(socket, new SaslAuthenticateRequest(authentication, (short) 1));
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Utils.utf8(text));
  }
}
