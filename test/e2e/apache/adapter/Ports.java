package adapter;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;

/** The ports that the runner reserved for this JVM. An ephemeral port could be taken before its node binds it. */
final class Ports {
  private static final int FIRST = Integer.getInteger("adapter.firstPort");
  private static final int COUNT = Integer.getInteger("adapter.portCount");
  private static int next;

  static boolean isReserved(InetSocketAddress address) {
    if (address.isUnresolved() || !address.getAddress().isLoopbackAddress()) return false;
    return address.getPort() >= FIRST && address.getPort() < FIRST + COUNT;
  }

  /** Listens on the given port, or for port 0 on the next free one. */
  static synchronized ServerSocketChannel bind(int port) throws IOException {
    for (int attempt = 1; ; attempt++) {
      var channel = ServerSocketChannel.open();
      try {
        return channel.bind(new InetSocketAddress("localhost", port == 0 ? FIRST + next++ % COUNT : port));
      } catch (BindException e) {
        channel.close();
        if (port != 0 || attempt == COUNT) throw e;
      }
    }
  }

  /** Closes the channel so that a kts process can listen there, and returns its port. */
  static int release(ServerSocketChannel channel) throws IOException {
    try (channel) {
      return channel.socket().getLocalPort();
    }
  }
}
