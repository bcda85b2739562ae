package io.pontoon.router.command.cluster;

import io.pontoon.common.membership.Member;
import io.pontoon.common.membership.UpgradeStatus;
import io.pontoon.router.cluster.AdminResult;
import io.pontoon.router.cluster.ClusterClient;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * {@code UPGRADE STATUS} and {@code UPGRADE FINISH}. The leader of the meta group executes them. A
 * leader that still runs an earlier release compares the members with its own build, and so
 * mistakes a half-done upgrade for a finished one. The router therefore first checks which cluster
 * version the leader knows.
 */
@NullMarked
final class UpgradeRequests {
  private static final List<String> STATUS = List.of("UPGRADE", "STATUS");

  private UpgradeRequests() {}

  static void send(
      List<String> words, ClusterClient cluster, List<Member> members, Consumer<AdminResult> then) {
    cluster
        .admin()
        .askForChange(
            STATUS,
            true,
            answer -> {
              UpgradeStatus own = UpgradeStatus.of(cluster.table().map(), members).withOldLeader();
              Map<String, Object> fields =
                  answer.done() ? ControllerCommands.fields(answer.text()) : null;
              boolean isOld =
                  fields != null
                      && fields.get("known") instanceof Long known
                      && known < own.known();
              if (words.equals(STATUS) || !answer.done()) {
                then.accept(isOld ? new AdminResult(true, own.text()) : answer);
              } else if (isOld && own.refusal().isPresent()) {
                then.accept(new AdminResult(false, "ERR " + own.refusal().get()));
              } else {
                cluster.admin().askForChange(words, false, then);
              }
            });
  }
}
