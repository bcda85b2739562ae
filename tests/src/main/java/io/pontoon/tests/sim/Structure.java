package io.pontoon.tests.sim;

import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Fails a world in which the store's structural check finds anything. */
@NullMarked
public final class Structure {
  private static final int SHOWN_MAX = 5;

  private Structure() {}

  /** {@code place} names the keyspace in the failure's message. */
  public static void check(Keyspace keyspace, Supplier<String> place) {
    List<Finding> findings = KeyspaceCheck.run(keyspace);
    if (!findings.isEmpty()) {
      throw new SimFailure(
          "a damaged store", place.get() + ": " + findings.stream().limit(SHOWN_MAX).toList());
    }
  }
}
