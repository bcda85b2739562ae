package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a transaction part while they are executed only for their replies, and then
 * undone. A change that no later command of the part can see need not be made at all.
 */
@NullMarked
public final class Trial {
  private final CompoundCommand compound;
  private final Args part;

  /**
   * For each key's name, the offset in the part at which a command names it last. The map is built
   * on demand, because most commands never ask.
   */
  private @Nullable Map<ByteBuffer, Integer> lastUses;

  public Trial(CompoundCommand compound, Args part) {
    this.compound = compound;
    this.part = part;
  }

  /** Whether nothing uses a key after this argument of one of the part's commands. */
  boolean isLastUse(Args command, int key) {
    if (lastUses == null) {
      lastUses = findLastUses();
    }
    return lastUses.getOrDefault(name(command, key), -1) == command.offset(key);
  }

  private Map<ByteBuffer, Integer> findLastUses() {
    int first = compound.firstCommand(part);
    Map<ByteBuffer, Integer> found = LinkedHashMap.newLinkedHashMap(first);
    KeyCursor keys = new KeyCursor();
    for (int i = first; i < part.count(); i++) {
      CommandSpec spec = compound.command(part, i);
      if (spec.has(Trait.NAMED_KEYS)) {
        Args command = CompoundCommand.held(part, i);
        for (keys.reset(spec, command); keys.next(); ) {
          found.put(name(command, keys.index()), command.offset(keys.index()));
        }
      } else if (!found.isEmpty()) {
        found = new LinkedHashMap<>(); // This command may read any key.
      }
    }
    return found;
  }

  /** The key's name without its database, because MOVE and COPY reach other databases. */
  private static ByteBuffer name(Args command, int key) {
    int prefix = Database.prefixLength(command.array(), command.offset(key), command.length(key));
    return ByteBuffer.wrap(
        command.array(), command.offset(key) + prefix, command.length(key) - prefix);
  }
}
