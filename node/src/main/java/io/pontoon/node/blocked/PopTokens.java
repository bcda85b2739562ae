package io.pontoon.node.blocked;

import io.pontoon.common.command.StoredPop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A lane's tokens for pops over several groups. A token lets one group at a time execute the pop.
 *
 * <p>A token can be lent only by a lane that has proposed all parts of its command. Each part is
 * proposed once, so there is at most one such lane, whichever lanes lead the groups later. Losing a
 * token is always safe. Owned by the lane, and not replicated.
 */
@NullMarked
public final class PopTokens {
  private static final int INCOMPLETE_MAX = 4_096;

  /** The tokens that still lack parts, by ID. */
  private final LinkedHashMap<Long, Token> incomplete = new LinkedHashMap<>();

  /** The permission to execute one command's pop. */
  final class Token {
    private final long id;

    /** For each part, whether this lane would see a push to its keys. */
    private final List<BooleanSupplier> watched = new ArrayList<>();

    private int missing;
    private boolean isClosed;
    private boolean hasLostPart;

    /** The part that may execute the pop, or has executed it; null if there is none. */
    private StoredPops.@Nullable Pop borrower;

    private Token(long id, int parts) {
      this.id = id;
      this.missing = parts;
    }

    /**
     * Lends the token to a part for one log entry, if possible. A part that this lane does not
     * watch may have had an earlier push, which must be served first.
     */
    boolean lend(StoredPops.Pop part) {
      boolean isFree = missing == 0 && !isClosed && borrower == null;
      if (!isFree || !watchesAllParts()) {
        return false;
      }
      borrower = part;
      return true;
    }

    private boolean watchesAllParts() {
      return watched.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    /** Called when the entry has been applied, and the part has not executed the pop. */
    void takeBack(StoredPops.Pop part) {
      if (part.equals(borrower)) {
        borrower = null;
      }
    }

    /**
     * Closes the token unless it is lent. Returns whether the router may pop by itself now. If a
     * part was not watched, the router must first hear from its group about earlier pushes.
     */
    boolean giveUp() {
      hasLostPart |= !watchesAllParts();
      if (borrower == null) {
        close();
      }
      return borrower == null && !hasLostPart;
    }

    /** Prevents all further loans. */
    void close() {
      isClosed = true;
      watched.clear();
      incomplete.remove(id, this);
    }
  }

  /** Counts a part that this lane has proposed and applied, and returns its command's token. */
  Token join(StoredPop part, BooleanSupplier isWatched) {
    Token token = incomplete.computeIfAbsent(part.token(), id -> new Token(id, part.parts()));
    token.watched.add(isWatched);
    if (--token.missing == 0) {
      incomplete.remove(token.id);
    } else if (incomplete.size() > INCOMPLETE_MAX) {
      incomplete.firstEntry().getValue().close();
    }
    return token;
  }
}
