package io.pontoon.router.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.RouterConfig.HttpApi;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The checks that precede the login: whether the client may reach the API, and that the request was
 * not forged by a foreign web page.
 */
@NullMarked
final class AccessGuard {
  private static final List<String> PROXY_HEADERS =
      List.of("forwarded", "x-forwarded-for", "x-forwarded-proto", "x-real-ip", "via");

  private final HttpApi audience;
  private final Set<String> hosts;
  private final boolean requiresTls;

  AccessGuard(RouterConfig config, boolean requiresTls) {
    this.audience = config.get(RouterConfig.HTTP_API);
    this.hosts =
        Arrays.stream(config.get(RouterConfig.HTTP_HOSTS).split(","))
            .map(host -> withoutPort(host.strip().toLowerCase(Locale.ROOT)))
            .filter(host -> !host.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
    this.requiresTls = requiresTls;
  }

  /** Whether the request comes from this machine, and no proxy says that it has forwarded it. */
  static boolean isLocal(Channel client, HttpHeaders headers) {
    if (!isLoopback(client.remoteAddress()) || !isLoopback(client.localAddress())) {
      return false;
    }
    for (String header : PROXY_HEADERS) {
      if (headers.contains(header)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isLoopback(SocketAddress address) {
    return address instanceof InetSocketAddress inet && inet.getAddress().isLoopbackAddress();
  }

  /** Throws unless this client may use the port for more than metrics and probes. */
  void checkClient(boolean isLocal, boolean hasTls, HttpHeaders headers) {
    if (audience == HttpApi.OFF) {
      throw new ApiException(
          403, "the REST API and the console are off; start the router with http.api=local or on");
    }
    if (audience == HttpApi.LOCAL && !isLocal) {
      throw new ApiException(
          403,
          "the REST API and the console serve only direct clients on loopback; to serve other"
              + " clients, start the router with http.api=on");
    }
    if (requiresTls && !hasTls) {
      throw new ApiException(403, "this router requires TLS; use https:// on this port");
    }
    checkHost(headers.get(HttpHeaderNames.HOST, "localhost"));
  }

  /**
   * Checks the Host header. This stops DNS rebinding, in which a foreign page's host name resolves
   * to this machine: the browser still sends the foreign name.
   */
  private void checkHost(String header) {
    String host = withoutPort(header.toLowerCase(Locale.ROOT));
    if (!host.equals("localhost")
        && !NetUtil.isValidIpV4Address(host)
        && !NetUtil.isValidIpV6Address(host)
        && !hosts.contains(host)) {
      throw new ApiException(
          403,
          "the host name "
              + ApiException.quoted(host)
              + " is not allowed; use an IP address, or add the name to the setting http.hosts");
    }
  }

  private static String withoutPort(String host) {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
  }

  /** Throws if a browser sends the request for a page of another origin. */
  static void checkOrigin(HttpHeaders headers) {
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    String host = headers.get(HttpHeaderNames.HOST, "");
    String site = headers.get("sec-fetch-site", "none");
    boolean isOwn =
        origin == null
            || origin.equalsIgnoreCase("http://" + host)
            || origin.equalsIgnoreCase("https://" + host);
    if (!isOwn || !(site.equals("none") || site.equals("same-origin"))) {
      throw new ApiException(
          403, "requests from web pages of another origin are refused; call the API from a server");
    }
  }
}
