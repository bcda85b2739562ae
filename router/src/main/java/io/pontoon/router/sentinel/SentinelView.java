package io.pontoon.router.sentinel;

import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * What this router tells as a Sentinel at one moment, and the replies that show it.
 *
 * @param others the other routers with a Sentinel port that are alive
 * @param epoch counts this router's changes of the master
 */
@NullMarked
record SentinelView(
    String name, Candidate self, Candidate master, List<Candidate> others, long epoch) {
  private static final String DOWN_AFTER_MILLIS = "1000";

  /** Answers {@code SENTINEL}; {@code words} begin with the subcommand. */
  void reply(List<String> words, RespWriter to) {
    String subcommand = words.getFirst().toLowerCase(Locale.ROOT);
    switch (subcommand) {
      case "masters", "primaries" -> {
        to.array(1);
        describeMaster(to);
      }
      case "myid" -> to.bulk(self.id());
      case "get-master-addr-by-name",
          "get-primary-addr-by-name",
          "master",
          "primary",
          "replicas",
          "slaves",
          "sentinels",
          "ckquorum" -> {
        if (words.size() == 2) {
          replyAbout(subcommand, words.getLast(), to);
        } else {
          to.error("ERR wrong number of arguments for 'sentinel|" + subcommand + "' command");
        }
      }
      case "failover" ->
          to.error("NOGOODSLAVE No suitable replica to promote; stop that router instead");
      default ->
          to.error(
              "ERR unknown subcommand '"
                  + SentinelConnection.shown(words.getFirst())
                  + "'. This port answers only Sentinel's discovery commands.");
    }
  }

  private void replyAbout(String subcommand, String asked, RespWriter to) {
    if (subcommand.startsWith("get-")) {
      if (asked.equals(name)) {
        to.array(2);
        to.bulk(master.sentinel().host());
        to.bulk(Integer.toString(master.clientPort()));
      } else {
        to.nilArray();
      }
    } else if (!asked.equals(name)) {
      to.error("ERR No such master with that name");
    } else if (subcommand.equals("sentinels")) {
      to.array(others.size());
      others.forEach(other -> describeSentinel(other, to));
    } else if (subcommand.equals("ckquorum")) {
      to.simple(
          "OK "
              + (others.size() + 1)
              + " usable Sentinels. Quorum and failover authorization can be reached");
    } else if (subcommand.equals("master") || subcommand.equals("primary")) {
      describeMaster(to);
    } else {
      to.array(0); // clients would send reads to a replica, and expect it to refuse writes
    }
  }

  private void describeMaster(RespWriter to) {
    List<String> more =
        List.of(
            "info-refresh", "0",
            "role-reported", "master",
            "role-reported-time", "0",
            "config-epoch", Long.toString(epoch),
            "num-slaves", "0",
            "num-other-sentinels", Integer.toString(others.size()),
            "quorum", "1",
            "failover-timeout", "0",
            "parallel-syncs", "1");
    describe(name, master, master.clientPort(), "master", more, to);
  }

  private static void describeSentinel(Candidate router, RespWriter to) {
    List<String> more =
        List.of("last-hello-message", "0", "voted-leader", "?", "voted-leader-epoch", "0");
    describe(router.id(), router, router.sentinel().port(), "sentinel", more, to);
  }

  /** The fields are Sentinel's, in its order. Those about its own pings have no meaning here. */
  private static void describe(
      String title, Candidate router, int port, String flags, List<String> more, RespWriter to) {
    List<String> fields =
        List.of(
            "name",
            title,
            "ip",
            router.sentinel().host(),
            "port",
            Integer.toString(port),
            "runid",
            router.id(),
            "flags",
            flags,
            "link-pending-commands",
            "0",
            "link-refcount",
            "1",
            "last-ping-sent",
            "0",
            "last-ok-ping-reply",
            "0",
            "last-ping-reply",
            "0",
            "down-after-milliseconds",
            DOWN_AFTER_MILLIS);
    to.map((fields.size() + more.size()) / 2);
    fields.forEach(to::bulk);
    more.forEach(to::bulk);
  }

  /** The text of {@code INFO}. */
  String info(String version) {
    return String.join(
        "\r\n",
        "# Server",
        "redis_version:" + version,
        "redis_mode:sentinel",
        "run_id:" + self.id(),
        "tcp_port:" + self.sentinel().port(),
        "",
        "# Sentinel",
        "sentinel_masters:1",
        "sentinel_tilt:0",
        "master0:name=%s,status=ok,address=%s:%d,slaves=0,sentinels=%d"
            .formatted(name, master.sentinel().host(), master.clientPort(), others.size() + 1),
        "");
  }
}
