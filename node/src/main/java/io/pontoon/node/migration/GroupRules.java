package io.pontoon.node.migration;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.store.Keyspace;
import org.jspecify.annotations.NullMarked;

/**
 * The prefix rules of one group: part of its replicated state, changed only by its log. A group
 * starts without rules. Its leader puts those of the map before the first command or slot.
 */
@NullMarked
public final class GroupRules {
  private final Keyspace keyspace;
  private final SlotOwnership table;
  private long revision;

  GroupRules(Keyspace keyspace, SlotOwnership table) {
    this.keyspace = keyspace;
    this.table = table;
  }

  /** The revision of the keyspace's rules. */
  public long revision() {
    return revision;
  }

  /** Whether the map has decided something that this group has not applied. */
  public boolean isBehind(ClusterMap map) {
    return revision < map.rules().revision();
  }

  /** The step that brings a group up to this map. */
  public static RuleStep.Settle settle(ClusterMap map) {
    return new RuleStep.Settle(map.rules().revision(), map.rules().current());
  }

  /** Applies a step of the log. */
  public void apply(RuleStep step) {
    switch (step) {
      case RuleStep.Settle settle -> {
        if (settle.revision() > revision && keyspace.size() == 0 && table.incoming().isEmpty()) {
          revision = settle.revision();
          keyspace.rules(settle.rules());
        }
      }
    }
  }

  /** For snapshots and digests; empty if the group never had rules. */
  public byte[] write() {
    if (revision == 0) {
      return new byte[0];
    }
    ByteWriter to = new ByteWriter(64);
    byte[] rules = keyspace.rules().pack();
    to.putSized(rules, 0, rules.length);
    to.putVarint(revision);
    return to.toBytes();
  }

  /** Replaces the state by what {@link #write} wrote, before any key is loaded. */
  public void read(byte[] written) {
    ByteReader from = new ByteReader(written, 0, written.length);
    keyspace.rules(from.hasMore() ? new PrefixRules(from.nextSized()) : PrefixRules.NONE);
    revision = from.hasMore() ? from.nextVarint() : 0;
  }

  /** The rules in what {@link #write} wrote. */
  public static PrefixRules rulesOf(byte[] written) {
    return written.length == 0
        ? PrefixRules.NONE
        : new PrefixRules(new ByteReader(written, 0, written.length).nextSized());
  }
}
