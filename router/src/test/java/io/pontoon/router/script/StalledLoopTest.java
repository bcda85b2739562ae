package io.pontoon.router.script;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.script.Script;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.limit.MemoryQuota;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.TransactionMeters;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/**
 * A lease on cached scripts ends while its loop stands still. The same turn can afterwards read a
 * call that was sent after the reply to a change.
 */
@NullMarked
final class StalledLoopTest {
  private static final long SECOND = 1_000_000_000;
  private static final byte[] NO_CATALOG = {};

  private final OneTurn loop = new OneTurn();
  private final ArrayDeque<Consumer<byte[]>> reads = new ArrayDeque<>();
  private final HiddenKeys store = (_, _, then, _) -> reads.add(then);

  /** A loop whose turn never ends. */
  private static final class OneTurn implements TransactionLoop {
    long clock;

    @Override
    public long now() {
      return 0;
    }

    @Override
    public long clockNow() {
      return clock;
    }

    @Override
    public void later(long nanos, Runnable work) {}

    @Override
    public ClusterClient clusterClient() {
      throw new UnsupportedOperationException();
    }

    @Override
    public TransactionMeters transactionMeters() {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void theLeaseOnTheCatalogEnds() {
    CatalogLease lease = new CatalogLease(loop, store, () -> {});
    lease.whenValid(() -> {}, Assertions::fail);
    reads.remove().accept(NO_CATALOG);
    assertTrue(lease.isValid());
    loop.clock += SECOND;
    assertFalse(lease.isValid());
  }

  @Test
  void aRenewalFromBeforeTheStallServesNoLaterCall() {
    CatalogLease lease = new CatalogLease(loop, store, () -> {});
    List<String> served = new ArrayList<>();
    lease.whenValid(() -> served.add("early"), Assertions::fail);
    loop.clock += SECOND;
    lease.whenValid(() -> served.add("late"), Assertions::fail);
    reads.remove().accept(NO_CATALOG);
    assertEquals(List.of("early"), served);
    reads.remove().accept(NO_CATALOG);
    assertEquals(List.of("early", "late"), served);
  }

  @Test
  void theLeaseOnAPrivateScriptEnds() {
    PrivateScripts scripts = new PrivateScripts(loop, store);
    ScriptOwner owner = new ScriptOwner("tenant", MemoryQuota.NONE);
    byte[] source = "return 1".getBytes(US_ASCII);
    scripts.find(owner, Script.sha1(source), _ -> {});
    reads.remove().accept(source);
    assertNotNull(scripts.cached(owner, Script.sha1(source)));
    loop.clock += SECOND;
    assertNull(scripts.cached(owner, Script.sha1(source)));
  }
}
