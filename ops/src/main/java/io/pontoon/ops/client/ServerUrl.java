package io.pontoon.ops.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.config.HostPort;
import java.net.URLDecoder;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A server as a user names it: {@code host}, {@code host:port} or {@code
 * redis[s]://[[user]:password@]host[:port][/database]}.
 */
@NullMarked
public record ServerUrl(
    HostPort place, boolean tls, @Nullable String user, @Nullable String password, int database) {
  public static final String DEFAULT = "127.0.0.1:6379";

  private static final Pattern URL =
      Pattern.compile("([A-Za-z]+)://(?:(.*)@)?([^/@]*)(?:/([0-9]{0,9}))?");
  private static final String FORMS =
      "write HOST:PORT, redis://HOST:PORT or rediss://HOST:PORT, for example " + DEFAULT;

  /**
   * Parses one of the three forms.
   *
   * @throws IllegalArgumentException with the cause and the remedy, and never with a password
   */
  public static ServerUrl parse(String text) {
    if (!text.contains("://")) {
      return new ServerUrl(place(text.strip()), false, null, null, 0);
    }
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      throw new IllegalArgumentException("only a database number may follow the port; " + FORMS);
    }
    String scheme = url.group(1).toLowerCase(Locale.ROOT);
    if (!scheme.equals("redis") && !scheme.equals("rediss")) {
      throw new IllegalArgumentException(
          "this tool connects to the Redis port, not to " + scheme + "://; " + FORMS);
    }
    // As in redis-cli, user information without a colon is a password.
    String login = url.group(2) == null ? "" : url.group(2);
    int colon = login.indexOf(':');
    String database = url.group(4);
    return new ServerUrl(
        place(url.group(3)),
        scheme.equals("rediss"),
        decode(login.substring(0, Math.max(0, colon))),
        decode(login.substring(colon + 1)),
        database == null || database.isEmpty() ? 0 : Integer.parseInt(database));
  }

  private static HostPort place(String text) {
    if (text.contains("@")) {
      throw new IllegalArgumentException("a login needs a URL: redis://USER:PASSWORD@HOST:PORT");
    }
    String full = text;
    if (text.matches(":?[0-9]+")) {
      full = "127.0.0.1:" + text.replace(":", "");
    } else if (!text.contains(":") || text.endsWith("]")) {
      full = text + ":6379";
    }
    try {
      return HostPort.parse(full);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + text + "' is not an address; " + FORMS, e);
    }
  }

  private static @Nullable String decode(String part) {
    if (Pattern.compile("%(?!\\p{XDigit}{2})").matcher(part).find()) {
      throw new IllegalArgumentException("write a '%' in the user or password as %25");
    }
    return part.isEmpty() ? null : URLDecoder.decode(part.replace("+", "%2B"), UTF_8);
  }

  /** The URL without the user and password. */
  @Override
  public String toString() {
    return place.toString();
  }
}
