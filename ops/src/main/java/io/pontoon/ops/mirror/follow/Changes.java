package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.RespWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys that have changed, each with the commands that repeat its changes, if those are known.
 */
@NullMarked
final class Changes {
  /** The approximate heap bytes of a key's map entry, beside its name. */
  private static final int KEY_OVERHEAD = 160;

  /** The heap that all instances share. */
  static final class Budget {
    private final long max;
    private long used;

    Budget(long max) {
      this.max = max;
    }
  }

  /** The changes of one key. */
  static final class Change {
    private final byte[] name;
    private int group;
    private long valueBytes;
    private @Nullable RespWriter commands;

    private Change(byte[] name) {
      this.name = name;
    }

    byte[] name() {
      return name;
    }

    /** Null if the key must be sent whole. */
    @Nullable RespWriter commands() {
      return commands;
    }
  }

  private final Budget budget;
  private Map<ByteBuffer, Change> keys = new LinkedHashMap<>();
  private long bytes;
  private boolean keepsCommands = true;
  private boolean hasFlush;
  private @Nullable String loss;

  Changes(Budget budget) {
    this.budget = budget;
  }

  /** In the order of their first changes. */
  Collection<Change> all() {
    return keys.values();
  }

  /** Why no commands can describe the changes, or null if they can. */
  @Nullable String loss() {
    return loss;
  }

  void noteFlush() {
    hasFlush = true;
  }

  /** Whether keys may have gone in bulk: by a flush, or with changes that were lost. */
  boolean mayHaveFlush() {
    return hasFlush || loss != null;
  }

  /** Whether commands for this key could still be of use. */
  boolean takesCommands(ByteBuffer name) {
    Change known = keys.get(name);
    return loss == null && keepsCommands && (known == null || known.commands != null);
  }

  void addWhole(byte[] name, int offset, int length) {
    if (loss != null) {
      return;
    }
    Change known = keys.get(ByteBuffer.wrap(name, offset, length));
    if (known == null) {
      add(Arrays.copyOfRange(name, offset, offset + length));
      enforceBudget();
    } else {
      dropCommands(known);
    }
  }

  /**
   * Appends commands to those of a key. The key is sent whole instead if that is shorter, or if
   * another group has commands for it, because the groups' entries are applied in no common order.
   */
  void addCommands(byte[] name, int group, RespWriter commands, long valueBytes) {
    if (loss != null || commands.length() == 0) {
      return;
    }
    Change change = keys.get(ByteBuffer.wrap(name));
    if (change == null) {
      change = add(name);
      change.group = group;
      change.commands = new RespWriter(64);
      charge(change.commands.array().length);
    }
    RespWriter to = change.commands;
    if (to == null
        || !keepsCommands
        || change.group != group
        || (long) to.length() + commands.length() > Math.min(valueBytes, budget.max / 4)) {
      dropCommands(change);
    } else {
      int before = to.array().length;
      to.raw(commands.array(), 0, commands.length());
      charge(to.array().length - before);
      change.valueBytes = valueBytes;
    }
    enforceBudget();
  }

  private Change add(byte[] name) {
    Change change = new Change(name);
    keys.put(ByteBuffer.wrap(name), change);
    charge(KEY_OVERHEAD + name.length);
    return change;
  }

  private void dropCommands(Change change) {
    if (change.commands != null) {
      charge(-change.commands.array().length);
      change.commands = null;
    }
  }

  private void charge(long more) {
    bytes += more;
    budget.used += more;
  }

  private void enforceBudget() {
    if (budget.used > budget.max && keepsCommands) {
      keepsCommands = false;
      keys.values().forEach(this::dropCommands);
    }
    if (budget.used > budget.max) {
      lose(
          "more keys have changed between two cuts than the heap can list; raise -Xmx in"
              + " PONTOON_JAVA_OPTS");
    }
  }

  /** Forgets all changes, and ignores later ones until {@link #clear}. */
  void lose(String reason) {
    if (loss == null) {
      clear();
      loss = reason;
    }
  }

  /** Appends these changes to earlier ones, and clears this instance. */
  void moveTo(Changes earlier) {
    if (loss != null) {
      earlier.lose(loss);
    }
    earlier.hasFlush |= hasFlush;
    Collection<Change> moved = keys.values();
    clear();
    for (Change change : moved) {
      if (change.commands == null) {
        earlier.addWhole(change.name, 0, change.name.length);
      } else {
        earlier.addCommands(change.name, change.group, change.commands, change.valueBytes);
      }
    }
  }

  void clear() {
    keys = new LinkedHashMap<>();
    charge(-bytes);
    keepsCommands = true;
    loss = null;
    hasFlush = false;
  }
}
