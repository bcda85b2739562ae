package io.pontoon.node.command.key;

import io.pontoon.node.store.BookkeepingCheck;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.check.OwnershipCheck;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.encoding.DamagedValueException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The structural check of a keyspace: every page belongs to exactly one value, every value is
 * complete and well formed, and all counts and sizes add up. It changes nothing, and counts as no
 * work and no access.
 */
@NullMarked
public final class KeyspaceCheck {
  private static final Comparator<Finding> ORDER =
      Comparator.comparing(Finding::kind)
          .thenComparingInt(Finding::database)
          .thenComparing(Finding::key);

  private KeyspaceCheck() {}

  /**
   * Checks the entire keyspace; an empty result means that it is intact. Call it between commands,
   * when no value is being built. Slots that are moving in or out are skipped, because their values
   * arrive or leave in pieces.
   */
  public static List<Finding> run(Keyspace keyspace) {
    BitSet slots = BookkeepingCheck.usedSlots(keyspace);
    List<Finding> findings = new ArrayList<>();
    for (String problem : BookkeepingCheck.run(keyspace, slots)) {
      findings.add(Finding.of(Finding.Kind.BOOKKEEPING, problem));
    }
    slots.stream()
        .filter(slot -> !keyspace.hidden().contains(slot))
        .forEach(slot -> findings.addAll(OwnershipCheck.run(keyspace, slot, KeyspaceCheck::check)));
    findings.sort(ORDER);
    return findings;
  }

  /**
   * Checks only the value of one key, so it does not notice pages that are shared with another
   * value. Returns null if the value is intact.
   */
  public static @Nullable Finding ofValue(Keyspace keyspace, long entry) {
    String problem = check(new StoredValue(keyspace, entry));
    return problem == null ? null : OwnershipCheck.finding(keyspace, entry, problem);
  }

  private static @Nullable String check(StoredValue value) {
    try {
      DataTypes.of(value.keyspace(), value.entry()).check(value);
      value.finish();
      return null;
    } catch (RuntimeException malformed) {
      return DamagedValueException.problem(malformed);
    }
  }
}
