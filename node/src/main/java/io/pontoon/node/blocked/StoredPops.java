package io.pontoon.node.blocked;

import io.pontoon.common.command.StoredPop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pops that are stored with the waits of commands over several groups, by the ID of the wait.
 * While a pop is <em>granted</em>, a wake executes it instead of notifying the router. A grant ends
 * with its log entry, so snapshots have none.
 */
@NullMarked
public final class StoredPops {
  /** The heap that a pop and its share of a token take beside the command's bytes. */
  private static final int OVERHEAD = 200;

  static final class Pop {
    final long id;

    /** Only its command is replicated state. */
    final StoredPop stored;

    /** Null unless this replica has proposed the wait. It never affects what an entry does. */
    PopTokens.@Nullable Token token;

    private boolean isGranted;

    private Pop(long id, StoredPop stored) {
      this.id = id;
      this.stored = stored;
    }

    private int bytes() {
      return OVERHEAD + stored.command().length;
    }
  }

  private final Map<Long, Pop> pops = new LinkedHashMap<>();

  /** The pops with a token that the current entry has added. */
  final List<Pop> added = new ArrayList<>();

  /** The pops that the current entry has granted. */
  final List<Pop> granted = new ArrayList<>();

  boolean isEmpty() {
    return pops.isEmpty();
  }

  @Nullable Pop find(long id) {
    return pops.isEmpty() ? null : pops.get(id);
  }

  /** Returns the bytes that the pop takes. */
  int add(long id, StoredPop stored) {
    Pop pop = new Pop(id, stored);
    pops.put(id, pop);
    if (stored.token() != 0) {
      added.add(pop);
    }
    return pop.bytes();
  }

  /** Returns the bytes that are freed. */
  int remove(long id) {
    Pop pop = pops.isEmpty() ? null : pops.remove(id);
    if (pop != null && pop.token != null) {
      pop.token.close();
    }
    return pop == null ? 0 : pop.bytes();
  }

  /** Grants a wait's pop for the rest of the entry. Returns false if the wait has none. */
  public boolean grant(long id) {
    Pop pop = find(id);
    if (pop != null) {
      pop.isGranted = true;
      granted.add(pop);
    }
    return pop != null;
  }

  /** The encoded command that a wake executes for this blocked command. */
  public byte[] toExecute(BlockedCommands.Command command) {
    Pop pop = find(command.id());
    return pop != null && pop.isGranted ? pop.stored.command() : command.encoded();
  }

  void endEntry() {
    granted.forEach(pop -> pop.isGranted = false);
    granted.clear();
    added.clear();
  }
}
