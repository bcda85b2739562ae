package io.pontoon.ops.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.IgnoredValue;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.tests.harness.RedisServer;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestCluster;
import io.pontoon.tests.harness.TestSeed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Whole dumps, as a real Redis has written them and then damaged: each is read to its end or
 * refused in words. {@code -Dhostile.inputs} says how many are read; one in 500 of that is
 * imported.
 */
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class HostileDumpsTest {
  private static final int INPUTS =
      Integer.getInteger("hostile.inputs", 100 * Integer.getInteger("properties.percent", 100));

  /** Opcodes, and what begins long lengths and packed strings. */
  private static final byte[] TELLING =
      HexFormat.of().parseHex("00077f8081c0c2c3f4f5f7f8f9fafbfcfdfeff");

  private static final String FILL =
      """
      SET string LONG PXAT 4102444800000
      SET number 70000
      RPUSH list a 1 -5000 LONG
      SADD numbers 1 2 300000
      SADD set a b LONG
      HSET hash a 1 b c
      HSET table a LONG
      ZADD zset 1 a 2.5 b inf c
      ZADD skiplist 1.5 LONG
      SELECT 3
      XADD stream 1-1 f v
      XADD stream 2-1 g 1 h 2
      XADD stream 3-1 f w
      XGROUP CREATE stream group 0
      XREADGROUP GROUP group consumer STREAMS stream >
      XDEL stream 3-1
      """;

  private static final RdbReader.Content NOBODY =
      new RdbReader.Content() {
        @Override
        public ValueVisitor keyBegins(long database, byte[] key, long expireAt) {
          return IgnoredValue.INSTANCE;
        }

        @Override
        public void keyEnds() {}

        @Override
        public void untold(String what) {}

        @Override
        public void function(byte[] code) {}
      };

  /** With packed strings and without; neither has a checksum, which would hide all else. */
  private static final List<byte[]> DUMPS = new ArrayList<>();

  private final Random random = new Random(TestSeed.VALUE);

  @BeforeAll
  static void dump(@TempDir Path dir) throws IOException {
    try (RedisServer server = new RedisServer("--rdbchecksum", "no", "--dir", dir.toString());
        RespConnection redis = server.connect()) {
      FILL.replace("LONG", "ab".repeat(40)).lines().forEach(line -> redis.call(line.split(" ")));
      for (String packed : List.of("yes", "no")) {
        redis.call("CONFIG", "SET", "rdbcompression", packed);
        redis.call("SAVE");
        DUMPS.add(Files.readAllBytes(dir.resolve("dump.rdb")));
      }
    }
  }

  private byte[] damaged() {
    byte[] dump = DUMPS.get(random.nextInt(DUMPS.size())).clone();
    for (int i = random.nextInt(3); i >= 0; i--) {
      int at = random.nextInt(dump.length);
      int from = random.nextInt(dump.length);
      int run = Math.min(random.nextInt(40), dump.length - Math.max(at, from));
      switch (random.nextInt(8)) {
        case 0 -> dump = Arrays.copyOf(dump, at + 1);
        case 1 -> System.arraycopy(dump, from, dump, at, run);
        case 2 -> Arrays.fill(dump, at, at + run / 4, (byte) 0xff);
        case 3, 4 -> dump[at] = TELLING[random.nextInt(TELLING.length)];
        default -> dump[at] ^= (byte) (1 << random.nextInt(8));
      }
    }
    return dump;
  }

  @Test
  void eachIsReadOrRefused() {
    int refused = 0;
    for (int i = 0; i < INPUTS; i++) {
      byte[] dump = damaged();
      try {
        RdbReader.read(
            new RdbInput(new ByteArrayInputStream(dump)::read, DumpInput.STRING_MAX), NOBODY);
      } catch (RdbException inWords) {
        refused++;
      } catch (RuntimeException crash) {
        throw new AssertionError(HexFormat.of().formatHex(dump), crash);
      }
    }
    assertTrue(refused > 0 && refused < INPUTS, refused + " were refused");
  }

  @Test
  @Tag("long")
  void eachIsImportedOrRefusedAndTheClusterGoesOn(TestCluster cluster, @TempDir Path dir)
      throws IOException {
    Endpoint router = new Endpoint(new HostPort("127.0.0.1", cluster.port()), Access.OPEN);
    for (int i = 0; i < INPUTS / 500; i++) {
      byte[] dump = damaged();
      try {
        new FileImport(Files.write(dir.resolve("dump"), dump), new TransferReport())
            .run(
                new Destination(router, 1),
                ImportOptions.of(ImportOptions.Flag.REPLACE),
                line -> {});
      } catch (RuntimeException refused) {
        assertTrue(
            refused.getCause() instanceof RdbException,
            refused + " of " + HexFormat.of().formatHex(dump));
      }
    }
    cluster.awaitWritable();
    assertTrue(cluster.nodes().stream().allMatch(cluster::alive));
  }

  @Test
  @Tag("long")
  void gigabytesAreNotReadForAStringOfOneByte() {
    ByteArrayInputStream claim =
        new ByteArrayInputStream(HexFormat.of().parseHex("c3807fffffff01"));
    RdbInput in = new RdbInput(claim::read, DumpInput.STRING_MAX);
    assertEquals(
        "a packed string is damaged",
        assertThrows(RdbException.class, in::readString).getMessage());
  }
}
