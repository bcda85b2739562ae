package io.pontoon.router;

import io.pontoon.common.membership.Member;
import io.pontoon.common.protocol.Hello;
import io.pontoon.common.protocol.LinkReport;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Decides whether clients would be better off at another router. Pure. */
@NullMarked
final class Readiness {
  private Readiness() {}

  /**
   * Whether this router cannot use some leader, and another router may be able to. If all routers
   * are stranded, they all stay ready: they still serve the other groups, and explain the outage. A
   * router that gossip has lost may be on the other side of a partition, so it counts as served.
   */
  static boolean othersAreBetterOff(
      LinkReport own, List<LinkReport> reports, List<Member> members) {
    return own.stranded()
        && members.stream()
            .filter(member -> member.role() == Hello.Role.ROUTER && member.id() != own.id())
            .filter(router -> router.state() != Member.State.LEFT)
            .anyMatch(router -> !isStranded(router.id(), reports));
  }

  private static boolean isStranded(long router, List<LinkReport> reports) {
    return reports.stream().anyMatch(each -> each.id() == router && each.stranded());
  }
}
