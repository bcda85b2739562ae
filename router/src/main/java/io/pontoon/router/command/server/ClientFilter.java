package io.pontoon.router.command.server;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.resp.Args;
import io.pontoon.router.request.state.ClientState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which clients the arguments of {@code CLIENT LIST} and {@code CLIENT KILL} mean. Wrong ones throw
 * {@link IllegalArgumentException} with the reply.
 */
final class ClientFilter {
  private static final String SYNTAX = "ERR syntax error";

  private ClientFilter() {}

  static Predicate<ClientState> ofList(Args args) {
    if (args.count() == 1) {
      return client -> true;
    }
    if (args.count() == 3 && args.is(1, "TYPE")) {
      return type(args.text(2));
    }
    require(args.count() > 2 && args.is(1, "ID"), SYNTAX);
    Set<Long> ids = new HashSet<>();
    for (int i = 2; i < args.count(); i++) {
      ids.add(
          ArgumentNumbers.number(args, i)
              .orElseThrow(() -> new IllegalArgumentException("ERR Invalid client ID")));
    }
    return client -> ids.contains(client.id());
  }

  /** All conditions must hold; of several of one kind the last counts. */
  static Predicate<ClientState> ofKill(
      Args args, ClientState caller, Predicate<String> isUser, long now) {
    if (args.count() == 2) {
      return condition("addr", args, 1, caller, isUser, now);
    }
    Map<String, Predicate<ClientState>> conditions = new HashMap<>();
    conditions.put("skipme", client -> client != caller);
    for (int i = 1; i < args.count(); i += 2) {
      require(i + 1 < args.count(), SYNTAX);
      String kind = args.text(i).toLowerCase(Locale.ROOT);
      conditions.put(kind, condition(kind, args, i + 1, caller, isUser, now));
    }
    return conditions.values().stream().reduce(client -> true, Predicate::and);
  }

  private static Predicate<ClientState> condition(
      String kind, Args args, int i, ClientState caller, Predicate<String> isUser, long now) {
    String value = args.text(i);
    return switch (kind) {
      case "addr" -> client -> client.address().equals(value);
      case "laddr" -> client -> client.localAddress().equals(value);
      case "type" -> type(value);
      case "id" -> {
        long id = ArgumentNumbers.number(args, i).orElse(0);
        require(id > 0, "ERR client-id should be greater than 0");
        yield client -> client.id() == id;
      }
      case "user" -> {
        require(isUser.test(value), "ERR No such user '" + value + "'");
        yield client -> client.userName().equals(value);
      }
      case "maxage" -> {
        OptionalLong seconds = ArgumentNumbers.number(args, i);
        require(seconds.isPresent(), "ERR maxage is not an integer or out of range");
        require(seconds.getAsLong() > 0, "ERR maxage should be greater than 0");
        yield client -> client.ageSeconds(now) >= seconds.getAsLong();
      }
      case "skipme" -> {
        require(args.is(i, "YES") || args.is(i, "NO"), SYNTAX);
        yield client -> client != caller || value.equalsIgnoreCase("no");
      }
      default -> throw new IllegalArgumentException(SYNTAX);
    };
  }

  private static Predicate<ClientState> type(String type) {
    return switch (type.toLowerCase(Locale.ROOT)) {
      case "normal" -> client -> !client.listening.get().isSubscribed();
      case "pubsub" -> client -> client.listening.get().isSubscribed();
      case "master", "replica", "slave" -> client -> false;
      default -> throw new IllegalArgumentException("ERR Unknown client type '" + type + "'");
    };
  }

  private static void require(boolean sound, String error) {
    if (!sound) {
      throw new IllegalArgumentException(error);
    }
  }
}
