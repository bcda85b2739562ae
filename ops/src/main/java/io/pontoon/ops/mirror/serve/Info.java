package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.membership.Member;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.ops.archive.Times;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.mirror.Origin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The replies to {@code INFO} and {@code ROLE}. Owned by the event loop. */
@NullMarked
final class Info {
  private static final Set<String> EVERYTHING = Set.of("all", "default", "everything");

  private final Followers followers;
  private final MirrorStatus status;
  private final RdbTarget server;

  Info(Followers followers, MirrorStatus status, RdbTarget server) {
    this.followers = followers;
    this.status = status;
    this.server = server;
  }

  byte[] sections(Args args) {
    Set<String> asked = new HashSet<>();
    for (int i = 0; i < args.count(); i++) {
      asked.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    boolean wantsAll = asked.isEmpty() || !Collections.disjoint(asked, EVERYTHING);
    StringJoiner text = new StringJoiner("\r\n");
    for (List<String> section : all()) {
      if (wantsAll || asked.contains(section.getFirst().toLowerCase(Locale.ROOT))) {
        text.add("# " + String.join("\r\n", section) + "\r\n");
      }
    }
    return Connection.reply(to -> to.bulk(text.toString().getBytes(UTF_8)));
  }

  /** Each section is its title and its lines. */
  private List<List<String>> all() {
    return List.of(
        List.of(
            "Server",
            "redis_version:" + redisVersion(),
            "redis_mode:standalone",
            "pontoon_version:" + Member.About.ownVersion(),
            "process_id:" + ProcessHandle.current().pid()),
        List.of(
            "Memory",
            "used_memory:" + status.state.memoryBytes(),
            "maxmemory:" + status.memoryLimit),
        List.of("Persistence", "loading:" + (status.state.ready() ? 0 : 1)),
        List.of(
            "Stats",
            "sync_full:" + status.fullSyncs.getCount(),
            "sync_partial_ok:" + status.partialSyncs.getCount(),
            "sync_partial_err:" + status.refusedPartialSyncs.getCount(),
            "total_net_repl_output_bytes:" + status.sentBytes.getCount()),
        replication(),
        List.of("Cluster", "cluster_enabled:0"),
        mirror());
  }

  /** The Redis whose commands the stream uses. Valkey announces 7.2.4 too. */
  private String redisVersion() {
    if (server.equals(RdbTarget.DEFAULT)) {
      return "8.8.0";
    }
    return server.isValkey()
        ? "7.2.4"
        : server.release() / 100 + "." + server.release() % 100 + ".0";
  }

  private List<String> replication() {
    List<Feed> feeds = followers.all();
    Backlog backlog = followers.backlog();
    List<String> lines =
        new ArrayList<>(List.of("Replication", "role:master", "connected_slaves:" + feeds.size()));
    for (int i = 0; i < feeds.size(); i++) {
      Feed feed = feeds.get(i);
      lines.add(
          String.format(
              Locale.ROOT,
              "slave%d:ip=%s,port=%d,state=%s,offset=%d,lag=%d",
              i,
              feed.options().host,
              feed.options().listeningPort,
              feed.state().name().toLowerCase(Locale.ROOT),
              feed.confirmed(),
              feed.silentSeconds()));
    }
    Collections.addAll(
        lines,
        "master_replid:" + backlog.id(),
        "master_replid2:" + "0".repeat(backlog.id().length()),
        "master_repl_offset:" + backlog.end(),
        "second_repl_offset:-1",
        // A cut is published after its batch, so the offset contains at least this one.
        Origin.FIELD + ":" + status.state.origin().text(),
        "repl_backlog_active:1",
        "repl_backlog_first_byte_offset:" + (backlog.start() + 1),
        "repl_backlog_histlen:" + (backlog.end() - backlog.start()));
    return lines;
  }

  private List<String> mirror() {
    MirrorState.Status state = status.state;
    String unready = status.unready();
    List<String> lines =
        new ArrayList<>(
            List.of(
                "Mirror",
                "mirror_ready:" + (unready == null ? 1 : 0),
                "mirror_for:" + (server.equals(RdbTarget.DEFAULT) ? "pontoon" : server),
                "mirror_keys:" + state.keys(),
                "mirror_skipped_keys:" + state.skippedKeys(),
                "mirror_batches:" + status.batches.getCount(),
                "mirror_idle_polls:" + status.idlePolls.get(),
                "mirror_resets:" + status.resets.getCount(),
                "mirror_store_errors:" + status.storeErrors.getCount()));
    status
        .lagSeconds()
        .ifPresent(lag -> {
          lines.add("mirror_cut_time:" + Times.shown(state.cutTime()));
          lines.add(String.format(Locale.ROOT, "mirror_lag_seconds:%.3f", lag));
        });
    // An import announces no port, and acknowledges one byte less than its cluster has applied.
    followers.all().stream()
        .filter(feed -> feed.isPsync() && feed.options().listeningPort == 0)
        .mapToLong(feed -> feed.reported() + 1)
        .min()
        .ifPresent(offset -> lines.add("mirror_standby_offset:" + offset));
    addText(lines, "mirror_progress:", unready);
    addText(lines, "mirror_store_error:", status.storeProblem);
    addText(lines, "mirror_disk_error:", status.diskProblem);
    return lines;
  }

  private static void addText(List<String> lines, String field, @Nullable String text) {
    if (text != null) {
      lines.add(field + text.replaceAll("\\R", " "));
    }
  }

  byte[] role() {
    List<Feed> online =
        followers.all().stream().filter(feed -> feed.state() == Feed.State.ONLINE).toList();
    RespWriter to = new RespWriter(256);
    to.array(3);
    to.bulk("master");
    to.integer(followers.backlog().end());
    to.array(online.size());
    for (Feed feed : online) {
      to.array(3);
      to.bulk(feed.options().host);
      to.bulk(Integer.toString(feed.options().listeningPort));
      to.bulk(Long.toString(feed.confirmed()));
    }
    return to.toBytes();
  }
}
