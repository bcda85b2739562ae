package io.pontoon.router.sentinel;

import io.netty.util.NetUtil;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The host by which Sentinels name this router.
 *
 * @param isLocal whether the router listens on all addresses, but reaches all nodes by loopback
 */
@NullMarked
record AnnouncedHost(String name, boolean isLocal) {
  private static final String OWN_ADDRESS = "*";

  static void check(String setting) throws StartupException {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(setting);
    if (!setting.matches("(\\*\\.)?[\\w.:-]*")
        || (address != null && address.isAnyLocalAddress())) {
      throw StartupException.configuration(
          "sentinel.announce-host: give a host name or an IP address that clients can connect to");
    }
  }

  /**
   * Determines the host, which may wait for a name server. The machine's own name is not used,
   * because many systems resolve it to a loopback address.
   *
   * @return empty if there is no route to any node now
   */
  static Optional<AnnouncedHost> find(String setting, InetAddress bound, List<HostPort> nodes) {
    if (!setting.isEmpty() && !setting.startsWith(OWN_ADDRESS)) {
      return Optional.of(new AnnouncedHost(setting, false));
    }
    Optional<InetAddress> own = bound.isAnyLocalAddress() ? towards(nodes) : Optional.of(bound);
    return own.map(address -> {
      String text = NetUtil.toAddressString(address);
      return setting.isEmpty()
          ? new AnnouncedHost(text, bound.isAnyLocalAddress() && address.isLoopbackAddress())
          : new AnnouncedHost(setting.replace(OWN_ADDRESS, text.replaceAll("[.:]", "-")), false);
    });
  }

  /** The local address of connections to the nodes; loopback only if all are on this machine. */
  private static Optional<InetAddress> towards(List<HostPort> nodes) {
    Optional<InetAddress> loopback = Optional.empty();
    for (HostPort node : nodes) {
      Optional<InetAddress> local = towards(node);
      if (local.isPresent() && !local.get().isLoopbackAddress()) {
        return local;
      }
      loopback = loopback.or(() -> local);
    }
    return loopback;
  }

  /**
   * The local address for reaching a node. Connecting a datagram socket chooses its route, and
   * sends nothing.
   */
  private static Optional<InetAddress> towards(HostPort node) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()));
      return Optional.of(socket.getLocalAddress()).filter(local -> !local.isAnyLocalAddress());
    } catch (IOException | UncheckedIOException noRoute) {
      return Optional.empty();
    }
  }
}
