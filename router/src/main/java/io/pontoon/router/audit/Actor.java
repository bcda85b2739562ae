package io.pontoon.router.audit;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The client that an audit record is about.
 *
 * @param user the name of an existing user, a character for each byte; null if there is none
 * @param address the client's address, with its port if that is known
 * @param via {@code resp}, {@code text}, {@code http}, {@code sentinel} or {@code metrics}
 * @param server the address to which the client has connected, if that is known
 */
@NullMarked
public record Actor(
    @Nullable String user, @Nullable String address, String via, @Nullable String server) {

  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):[0-9]+");

  /** A client without a user. An address that is not known, as after a close, may be null. */
  public static Actor at(
      @Nullable SocketAddress remote, String via, @Nullable SocketAddress local) {
    return new Actor(null, text(remote), via, text(local));
  }

  private static @Nullable String text(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress inet ? NetUtil.toSocketAddressString(inet) : null;
  }

  public Actor as(@Nullable String other) {
    return new Actor(other, address, via, server);
  }

  /**
   * Returns this actor without the client's port, so that all connections from one host compare as
   * equal.
   */
  Actor ofHost() {
    return address != null && WITH_PORT.matcher(address).matches()
        ? new Actor(user, address.substring(0, address.lastIndexOf(':')), via, server)
        : this;
  }

  Actor anywhere() {
    return new Actor(user, null, via, null);
  }
}
