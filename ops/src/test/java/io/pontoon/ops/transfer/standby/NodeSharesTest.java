package io.pontoon.ops.transfer.standby;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.ring.Slots;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.key.TransferException;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each limit of a node refuses a dump of 1,000 keys and a million bytes. */
class NodeSharesTest {
  private static final long DATA = 1_000_000;
  private static final String RULE = "j:*:";

  private static Reply list(Reply... parts) {
    return new Reply('*', null, List.of(parts));
  }

  private static Reply number(long value) {
    return new Reply(':', Long.toString(value), null);
  }

  /** Both nodes hold only the slot to which the rule sends all keys. */
  private static NodeShares shares(long dataMax, long hotMax, long disk) {
    BitSet slots = new BitSet(Slots.COUNT);
    slots.set(PrefixRules.of(RULE).slot("j:a:1".getBytes(US_ASCII)));
    Reply held = Reply.of('$', slots.toByteArray());
    Reply unlimited = list(number(1), held, number(0), number(0), number(0));
    Reply limited = list(number(2), held, number(dataMax), number(hotMax), number(disk));
    NodeShares shares =
        new NodeShares(list(list(new Reply('$', RULE, null)), list(unlimited, limited)));
    for (int i = 1_000; i < 2_000; i++) {
      shares.add(("j:a:" + i).getBytes(US_ASCII), 952);
    }
    return shares;
  }

  private static void assertRefuses(String part, NodeShares shares, long maxmemory) {
    String text =
        assertThrows(TransferException.class, () -> shares.requireFit(DATA, maxmemory))
            .getMessage();
    assertTrue(text.contains(part), text);
  }

  @Test
  void memoryAndDiskMustHoldTheShare() {
    shares(DATA, 0, 2 * DATA).requireFit(DATA, 2 * DATA);
    assertRefuses("node2 needs about 1,000,000 bytes of memory.max", shares(DATA - 1, 0, 0), 0);
    assertRefuses("2,000,000 bytes of disk space", shares(0, 0, 2 * DATA - 1), 0);
    assertRefuses("the cluster needs about 2,000,000", shares(0, 0, 0), 2 * DATA - 1);
  }

  @Test
  void aTieredNodeKeepsItsKeysInMemoryAndItsColdFilesOnDisk() {
    shares(DATA, 100_000, 4 * DATA).requireFit(DATA, 0);
    assertRefuses("bytes of tiering.data-max", shares(DATA - 1, 100_000, 0), 0);
    assertRefuses("48,000 bytes of memory.max", shares(DATA, 40_000, 0), 0);
    assertRefuses("3,800,000 bytes of disk space", shares(DATA, 100_000, 3 * DATA), 0);
  }

  @Test
  void anOlderClusterIsCheckedAsAWhole() {
    NodeShares shares = new NodeShares(new Reply('-', "ERR unknown command", null));
    shares.requireFit(DATA, DATA);
    assertRefuses("of maxmemory", shares, DATA - 1);
  }
}
