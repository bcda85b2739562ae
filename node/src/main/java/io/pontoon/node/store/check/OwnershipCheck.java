package io.pontoon.node.store.check;

import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values of one slot. Also checks that each page of the slot belongs to exactly one
 * value, or is marked for lazy freeing. The pages of staged values have that mark too.
 */
@NullMarked
public final class OwnershipCheck {
  private static final int NOT_DETACHED = -1;

  /** The number of the slot's pages that share one page ID, and the values that own them. */
  private static final class Usage {
    final List<Long> owners = new ArrayList<>(1);
    int pages;
    int claimed;
    long end;
    int detachedBound = NOT_DETACHED;
  }

  private final Keyspace keyspace;
  private final int slot;
  private final Map<Long, Usage> byId = new TreeMap<>();
  private final Map<Long, String> problems = new LinkedHashMap<>();
  private final byte[] name = new byte[Pages.NAME];

  private OwnershipCheck(Keyspace keyspace, int slot) {
    this.keyspace = keyspace;
    this.slot = slot;
  }

  /**
   * Returns at most one finding for each key.
   *
   * @param valueCheck returns what is wrong with a value, or null
   */
  public static List<Finding> run(
      Keyspace keyspace, int slot, Function<StoredValue, @Nullable String> valueCheck) {
    OwnershipCheck check = new OwnershipCheck(keyspace, slot);
    keyspace.walk().scanSlot(Pages.part(slot), 0, Integer.MAX_VALUE, check::addPage);
    keyspace.walk().scanSlot(slot, 0, Integer.MAX_VALUE, key -> check.addKey(key, valueCheck));
    return check.findings();
  }

  private void addPage(long entry) {
    keyspace.readKey(entry, name, 0);
    Usage usage = usage(Pages.id(name, 0));
    if (keyspace.type(entry) == ValueType.LAZY_FREE) {
      usage.detachedBound = keyspace.writer().pages().detachedBound(entry);
    } else {
      int number = ByteBuffer.wrap(name).getInt(Pages.NAME - Integer.BYTES);
      usage.pages++;
      usage.end = Math.max(usage.end, Integer.toUnsignedLong(number) + 1);
    }
  }

  private void addKey(long entry, Function<StoredValue, @Nullable String> valueCheck) {
    StoredValue value = new StoredValue(keyspace, entry);
    String problem = valueCheck.apply(value);
    if (problem != null) {
      problems.put(entry, problem);
    }
    for (StoredValue part = value; part != null && value.isPaged(); part = part.times()) {
      Usage usage = usage(part.id());
      usage.owners.add(entry);
      usage.claimed += part.claimedPages();
    }
  }

  private Usage usage(long id) {
    return byId.computeIfAbsent(id, _ -> new Usage());
  }

  private List<Finding> findings() {
    long leaked = 0;
    for (Usage usage : byId.values()) {
      if (usage.owners.isEmpty()) {
        leaked += usage.pages > 0 && usage.end > usage.detachedBound ? 1 : 0;
      } else if (usage.owners.size() > 1) {
        usage.owners.forEach(owner -> problems.put(owner, sharing(usage, owner)));
      } else if (usage.detachedBound != NOT_DETACHED) {
        problems.put(usage.owners.getFirst(), "it shares its pages with a deleted value");
      } else if (usage.claimed != usage.pages) {
        problems.putIfAbsent(usage.owners.getFirst(), "it has pages that are not part of it");
      }
    }
    List<Finding> findings = new ArrayList<>();
    problems.forEach((entry, problem) -> findings.add(finding(keyspace, entry, problem)));
    if (leaked > 0) {
      String problem = "slot " + slot + " has pages of " + leaked + " value(s) that no key holds";
      findings.add(Finding.of(Finding.Kind.LEAKED_PAGES, problem));
    }
    return findings;
  }

  private String sharing(Usage usage, long owner) {
    long other = usage.owners.get(usage.owners.getFirst() == owner ? 1 : 0);
    return "it shares its pages with " + finding(keyspace, other, "").quotedKey();
  }

  public static Finding finding(Keyspace keyspace, long entry, String problem) {
    byte[] key = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, key, 0);
    return Finding.ofKey(key, problem);
  }
}
