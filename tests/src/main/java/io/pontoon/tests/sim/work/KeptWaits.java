package io.pontoon.tests.sim.work;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.replica.Replica;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.tests.sim.SimWorld;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Inspects the blocked commands and unclaimed replies that groups keep. No command shows them, so
 * this class reads the groups' fields directly.
 */
@NullMarked
public final class KeptWaits {
  /**
   * The commands for which {@code CLIENT OUTCOME} can report a result after INDETERMINATE. The
   * group keeps their replies for that purpose while their router is alive.
   */
  private static final Set<String> WITH_OUTCOME = Set.of("blmove", "brpoplpush", "xreadgroup");

  /** A wait or a reply in one group. */
  public record Kept(int group, String command, boolean replied, boolean routerGone) {}

  private KeptWaits() {}

  /**
   * The blocked commands and replies that leaders still keep, although all clients have
   * disconnected.
   */
  public static List<Kept> leftovers(SimWorld world) {
    CompoundCommand codec = new CompoundCommand(CommandTable.standard());
    List<Kept> kept = new ArrayList<>();
    for (GroupInfo group : world.watch().map().groups()) {
      for (Replica replica : world.watch().replicasOf(group.id())) {
        if (replica.leads() && replica.machine() instanceof KeyspaceStateMachine machine) {
          for (Object each : ((Map<?, ?>) field(field(machine, "blocked"), "commands")).values()) {
            BlockedCommands.Command command = (BlockedCommands.Command) each;
            String name = codec.command((byte[]) field(command, "encoded"), 0).name();
            if (command.reply() != null && isOrdinary(command, name)) {
              continue;
            }
            kept.add(new Kept(group.id(), name, command.reply() != null, command.from().isHeld()));
          }
        }
      }
    }
    kept.removeIf(each -> each.replied && !each.routerGone && WITH_OUTCOME.contains(each.command));
    return kept;
  }

  /**
   * Whether this is a non-blocking command that has only waited for a lock. The group keeps its
   * reply until the router confirms it, as for any write, so the reply is not a leftover.
   */
  private static boolean isOrdinary(BlockedCommands.Command command, String name) {
    return ((List<?>) field(command, "keys")).isEmpty() && !name.equals("block");
  }

  private static Object field(Object of, String name) {
    try {
      Field field = of.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return Objects.requireNonNull(field.get(of));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read " + name + " of " + of.getClass(), e);
    }
  }
}
