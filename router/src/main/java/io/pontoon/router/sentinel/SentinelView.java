package io.pontoon.router.sentinel;

import io.netty.util.NetUtil;
import io.pontoon.common.config.HostPort;
import io.pontoon.common.resp.RespWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The state that this router reports as a Sentinel at one moment, and the replies that show it.
 *
 * @param sentinels all of them, {@code self} included
 * @param epoch grows with each change of the master
 */
@NullMarked
record SentinelView(
    String name,
    Candidate self,
    Watched master,
    List<Watched> replicas,
    List<Watched> sentinels,
    long epoch) {
  static final String NO_MASTER =
      "LOADING this router does not reach the cluster and knows no master; ask another Sentinel";

  record Watched(Candidate router, boolean isDown) {
    private Watched seenAt(String host) {
      return new Watched(router.seenAt(host), isDown);
    }
  }

  /**
   * Returns this view as seen by a client that is connected to the address {@code local}, which
   * belongs to the Sentinel {@code asked}.
   */
  SentinelView seenAt(InetSocketAddress local, Candidate asked) {
    if (local.getAddress().isLoopbackAddress()) {
      return new SentinelView(name, asked, master, replicas, sentinels, epoch);
    }
    String host = NetUtil.toAddressString(local.getAddress());
    return new SentinelView(
        name,
        asked,
        master.seenAt(host),
        replicas.stream().map(each -> each.seenAt(host)).toList(),
        sentinels.stream().map(each -> each.seenAt(host)).toList(),
        epoch);
  }

  private List<Watched> others() {
    return sentinels.stream().filter(each -> !each.router.id().equals(self.id())).toList();
  }

  /** Whether another router is up. That router's Sentinel can then answer clients too. */
  boolean hasReplica() {
    return replicas.stream().anyMatch(each -> !each.isDown);
  }

  /**
   * Answers {@code SENTINEL} while no master is known. Each reply has the form that makes libraries
   * ask the next Sentinel; some give up after an error.
   */
  static void replyWithoutMaster(List<String> words, RespWriter to) {
    switch (words.getFirst().toLowerCase(Locale.ROOT)) {
      case "get-master-addr-by-name", "get-primary-addr-by-name" -> to.nilArray();
      case "masters", "primaries", "replicas", "slaves", "sentinels" -> to.array(0);
      default -> to.error(NO_MASTER);
    }
  }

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
        to.bulk(master.router.sentinel().host());
        to.bulk(Integer.toString(master.router.clientPort()));
      } else {
        to.nilArray();
      }
    } else if (!asked.equals(name)) {
      to.error("ERR No such master with that name");
    } else if (subcommand.equals("sentinels")) {
      to.array(others().size());
      others().forEach(other -> describeSentinel(other, to));
    } else if (subcommand.equals("ckquorum")) {
      to.simple(
          "OK "
              + sentinels.stream().filter(each -> !each.isDown).count()
              + " usable Sentinels. Quorum and failover authorization can be reached");
    } else if (subcommand.equals("master") || subcommand.equals("primary")) {
      describeMaster(to);
    } else {
      to.array(replicas.size());
      replicas.forEach(replica -> describeReplica(replica, to));
    }
  }

  private void describeMaster(RespWriter to) {
    List<String> more =
        List.of(
            "info-refresh", "0",
            "role-reported", "master",
            "role-reported-time", "0",
            "config-epoch", Long.toString(epoch),
            "num-slaves", Integer.toString(replicas.size()),
            "num-other-sentinels", Integer.toString(others().size()),
            "quorum", "1",
            "failover-timeout", "0",
            "parallel-syncs", "1");
    describe(name, master, master.router.clientPort(), "master", more, to);
  }

  private void describeReplica(Watched replica, RespWriter to) {
    List<String> more =
        List.of(
            "info-refresh", "0",
            "role-reported", "slave",
            "role-reported-time", "0",
            "master-link-down-time", "0",
            "master-link-status", replica.isDown ? "err" : "ok",
            "master-host", master.router.sentinel().host(),
            "master-port", Integer.toString(master.router.clientPort()),
            "slave-priority", "100",
            "slave-repl-offset", "0",
            "replica-announced", "1");
    HostPort address = replica.router.clients();
    describe(address.toString(), replica, address.port(), "slave", more, to);
  }

  private static void describeSentinel(Watched other, RespWriter to) {
    List<String> more =
        List.of("last-hello-message", "0", "voted-leader", "?", "voted-leader-epoch", "0");
    describe(other.router.id(), other, other.router.sentinel().port(), "sentinel", more, to);
  }

  /**
   * Writes the fields that Redis's Sentinel reports for an instance, in the same order. The fields
   * about Sentinel's pings have no meaning in Pontoon.
   */
  private static void describe(
      String title, Watched watched, int port, String role, List<String> more, RespWriter to) {
    Candidate router = watched.router;
    String down = role.equals("master") ? "s_down,o_down," : "s_down,";
    String flags = watched.isDown ? down + role + ",disconnected" : role;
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
            "0");
    List<String> times = new ArrayList<>();
    if (watched.isDown) {
      times.addAll(List.of("s-down-time", "0"));
    }
    times.addAll(List.of("down-after-milliseconds", "" + Peer.DOWN_AFTER_NANOS / 1_000_000));
    to.map((fields.size() + times.size() + more.size()) / 2);
    fields.forEach(to::bulk);
    times.forEach(to::bulk);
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
        "master0:name=%s,status=%s,address=%s:%d,slaves=%d,sentinels=%d"
            .formatted(
                name,
                master.isDown ? "odown" : "ok",
                master.router.sentinel().host(),
                master.router.clientPort(),
                replicas.size(),
                sentinels.size()),
        "");
  }

  /** The text of {@code INFO} while no master is known. */
  static String infoWithoutMaster(String version) {
    return "# Server\r\nredis_version:"
        + version
        + "\r\nredis_mode:sentinel\r\n\r\n# Sentinel\r\nsentinel_masters:0\r\n";
  }
}
