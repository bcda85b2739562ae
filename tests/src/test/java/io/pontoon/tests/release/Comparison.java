package io.pontoon.tests.release;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How the reply to a command is compared with its recording. Errors are always compared exactly,
 * and so are the replies of commands that no constant lists.
 */
enum Comparison {
  /** The order of the elements is not defined. */
  ANY_ORDER(
      "smembers sunion sinter sdiff keys ft._list acl|users acl|list ts.queryindex ts.mget"
          + " function|list"),

  /**
   * Non-negative numbers may differ, because they come from a clock, a counter or a measurement.
   */
  ANY_FIGURES(
      "ttl pttl expiretime pexpiretime httl hpttl hexpiretime hpexpiretime time lastsave"
          + " object|idletime object|freq memory|usage json.debug|memory client|id xpending"
          + " xinfo|consumers xinfo|stream command|count slowlog|len ft.info ft.profile ft.hybrid"),

  /**
   * The reply describes the server. It must keep all recorded field names, and may gain new ones.
   */
  SAME_NAMES(
      "info client|info client|list cluster|info memory|stats stats hello acl|cat command|list"),

  /**
   * Only the reply's type is compared, because its content is random, is meant for people, or
   * describes the machines.
   */
  SAME_TYPE(
      "srandmember spop hrandfield zrandmember vrandmember randomkey scan dump function|dump"
          + " acl|genpass acl|log lolwut latency|.* slowlog|get hotkeys|get memory|doctor"
          + " memory|malloc-stats .*|help command command|docs module|list role nodes ring shards"
          + " route replicas leader ratelimit rebalance|status migrate|status raft|raft_status"
          + " upgrade|status locality locality|.* cluster|(slots|shards|nodes|myid|myshardid|links)"
          + " function|stats activity|.*"),

  /** Any value is accepted, because a read at a weak consistency level may miss earlier writes. */
  ANY_VALUE(""),

  EXACT("");

  private static final Pattern WEAK_LEVEL = Pattern.compile("ANY|ONE|BOUNDED|TOKEN");
  private static final Pattern NAME = Pattern.compile("(?m)(?:^| )([a-z_]+)[:=]");
  private static final Pattern FIGURE =
      Pattern.compile("(?<=[:,$+])\\d+(\\.\\d+)?(e-?\\d+)?(?=[,\\]]|$)");

  private final Pattern rows;

  /**
   * {@code names} are patterns of commands. A bar outside parentheses separates a command from its
   * subcommand.
   */
  Comparison(String names) {
    rows = Pattern.compile(names.replaceAll("\\|(?![^(]*\\))", "\\\\|").replace(' ', '|'));
  }

  static Comparison of(List<String> command) {
    String row = Conversation.rowOf(command);
    if (row.matches("consistency|get")
        && command.stream().anyMatch(WEAK_LEVEL.asMatchPredicate())) {
      return ANY_VALUE;
    } else if (command.contains("WITHCURSOR")) {
      return ANY_FIGURES;
    }
    for (Comparison each : values()) {
      if (each.rows.matcher(row).matches()) {
        return each;
      }
    }
    return EXACT;
  }

  boolean agree(Reply recorded, Reply now) {
    if (recorded.equals(now)) {
      return true;
    } else if (this == ANY_VALUE) {
      return !recorded.isError() && !now.isError();
    } else if (recorded.isError()
        || recorded.type() != now.type()
        || recorded.isNil()
        || now.isNil()) {
      return false;
    }
    return switch (this) {
      case ANY_ORDER -> sorted(recorded).equals(sorted(now));
      case ANY_FIGURES -> withoutFigures(recorded).equals(withoutFigures(now));
      case SAME_NAMES -> names(now).containsAll(names(recorded));
      case SAME_TYPE -> true;
      case ANY_VALUE, EXACT -> false;
    };
  }

  /** The whole reply in one line, with the type of each part. */
  static String text(Reply reply) {
    if (reply.parts() != null) {
      return reply.parts().stream()
          .map(Comparison::text)
          .collect(Collectors.joining(", ", reply.type() + "[", "]"));
    }
    return reply.type()
        + (reply.isNil() ? "(nil)" : reply.text().replace("\r", "\\r").replace("\n", "\\n"));
  }

  private static List<String> sorted(Reply reply) {
    return parts(reply).stream().map(Comparison::text).sorted().toList();
  }

  private static String withoutFigures(Reply reply) {
    return FIGURE.matcher(text(reply)).replaceAll("N");
  }

  private static List<Reply> parts(Reply reply) {
    return reply.parts() == null ? List.of(reply) : reply.parts();
  }

  /**
   * The field names in a reply: those at the start of a text's lines, or the words at any depth of
   * an array.
   */
  private static Set<String> names(Reply reply) {
    Set<String> names = new TreeSet<>();
    if (reply.parts() == null) {
      NAME.matcher(reply.text()).results().forEach(name -> names.add(name.group(1)));
    }
    List<Reply> unread = new ArrayList<>(parts(reply));
    while (!unread.isEmpty()) {
      Reply part = unread.removeLast();
      if (part.parts() != null) {
        unread.addAll(part.parts());
      } else if (!part.isNil() && part.text().matches("[a-zA-Z_.|-]+")) {
        names.add(part.text());
      }
    }
    return names;
  }
}
