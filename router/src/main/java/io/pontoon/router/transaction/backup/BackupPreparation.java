package io.pontoon.router.transaction.backup;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.transaction.TransactionLoop;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * One check, before a backup locks any key, that all groups can grant the lock. Each group must
 * answer a read, which also tells the router its leader. Then each leader pauses its slot
 * migrations, because a group refuses the lock while one of its slots is frozen. Clients are not
 * delayed by any of this, and the backup's consistency does not depend on it.
 */
@NullMarked
final class BackupPreparation {
  /** Exactly one of these methods is called. */
  interface Listener {
    void ready();

    /**
     * Called if the check has failed, but may succeed when it is repeated. The client gets {@code
     * error} if no time is left to repeat the check.
     */
    void notYet(String error);

    void failed(String error);
  }

  private final TransactionLoop loop;
  private final Listener listener;
  private final List<Integer> groups;
  private final TreeSet<Integer> unanswered = new TreeSet<>();
  private final TreeSet<Integer> notReady = new TreeSet<>();

  BackupPreparation(TransactionLoop loop, Listener listener) {
    this.loop = loop;
    this.listener = listener;
    this.groups = Arrays.stream(loop.clusterClient().table().groups()).boxed().toList();
  }

  /** Starts the check; {@code read} is a command without keys that every group answers. */
  void start(CommandSpec read, ClientReads reads) {
    unanswered.addAll(groups);
    for (int group : groups) {
      Args none = new Args();
      none.reset(new byte[0]);
      GroupAnswer answer = new ReadAnswer(group);
      GroupLink link = loop.clusterClient().link(group);
      if (link == null || !link.add(read.id(), 0, false, reads, none, answer, loop.now())) {
        answer.onError(Failure.of("it is overloaded"));
      }
    }
  }

  private final class ReadAnswer extends GroupAnswer {
    private final int group;

    ReadAnswer(int group) {
      this.group = group;
    }

    @Override
    void replied(byte[] reply) {
      if (unanswered.remove(group) && unanswered.isEmpty()) {
        pauseMigrations();
      }
    }

    @Override
    void failed(String error) {
      if (!unanswered.contains(group)) {
        return;
      }
      unanswered.clear();
      if (loop.clusterClient().table().map().group(group) == null) {
        listener.notYet("TRYAGAIN no backup: group " + group + " was being removed");
      } else {
        listener.failed("CLUSTERDOWN no backup without group " + group + ": " + error);
      }
    }
  }

  private void pauseMigrations() {
    ClusterClient cluster = loop.clusterClient();
    if (cluster.table().map().version() < ClusterVersion.BACKUP_PREPARATION) {
      listener.ready();
      return;
    }
    TreeSet<Integer> awaited = new TreeSet<>(groups);
    for (int group : groups) {
      int leader = cluster.link(group) == null ? 0 : cluster.leader(group);
      cluster
          .admin()
          .askForBackup(
              leader,
              group,
              0,
              0,
              BackupRequest.Kind.PAUSE_MOVES,
              0,
              reply -> {
                if (reply.status() != BackupReply.Status.DONE) {
                  notReady.add(group);
                }
                if (awaited.remove(group) && awaited.isEmpty()) {
                  finish();
                }
              });
    }
  }

  private void finish() {
    if (notReady.isEmpty()) {
      listener.ready();
    } else {
      listener.notYet(
          "TRYAGAIN no backup: groups "
              + notReady
              + " are still handing over a slot, changing prefix rules or writing another"
              + " backup's snapshot");
    }
  }
}
