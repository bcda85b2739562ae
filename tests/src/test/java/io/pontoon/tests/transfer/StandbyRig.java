package io.pontoon.tests.transfer;

import static io.pontoon.tests.transfer.RedisCluster.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.Standby;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.ImportOptions.Flag;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.promote.Promotion;
import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.transfer.MockMirror.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A scripted mirror and a standby that has one key of its own, with the tools between them. */
final class StandbyRig implements AutoCloseable {
  static final String LEVEL = "; 0 bytes behind";

  final MockMirror mirror = new MockMirror();
  final DevServer standby;

  StandbyRig(DevServer standby) throws IOException {
    this.standby = standby;
    forgetRole(standby);
    for (String line :
        List.of(
            StandbyImportTest.USER,
            "CONFIG SET expiry-paused-until 0 maxmemory 0",
            "FLUSHALL",
            "SET old 1")) {
      assertEquals("OK", ask(line));
    }
  }

  static Standby state(Target standby) {
    return Standby.parse(call(standby, "STANDBY", "GET").parts().getFirst().utf8());
  }

  static void forgetRole(Target standby) {
    Standby last = state(standby);
    call(standby, "STANDBY", "SET", last.next(Standby.Phase.NONE, last.run(), 0, 0).text());
  }

  String ask(String line) {
    return call(standby, line.split(" ")).utf8();
  }

  List<String> keys() {
    return call(standby, "KEYS", "*").texts().stream().sorted().toList();
  }

  static Endpoint asUser(int port) {
    return new Endpoint(RunningImport.at(port).place(), new Access(null, "standby", "secret"));
  }

  static ImportOptions options(long retryMillis, String token, Flag... more) {
    Set<Flag> flags = EnumSet.of(Flag.FLUSH, more);
    return new ImportOptions(flags, ImportOptions.of().tempDirectory(), retryMillis, token);
  }

  RunningImport start(String token, Flag... more) {
    return new RunningImport(
        SentinelLookup.none(RunningImport.at(mirror.port())),
        asUser(standby.port()),
        options(60_000, token, more));
  }

  /** Starts an import, and waits until it has loaded a dump of these keys. */
  RunningImport follow(String... keys) throws IOException {
    mirror.restart(State.READY, keys);
    RunningImport running = start("", Flag.READ_ONLY);
    running.await(LEVEL);
    return running;
  }

  /** Promotes through this port, and returns the output. A failure begins with "failed". */
  String promote(int port, boolean hasMirror, boolean isForced, long waitMillis) {
    Endpoint from = hasMirror ? RunningImport.at(mirror.port()) : null;
    return promote(
        new Promotion.Request(RunningImport.at(port), from, null, isForced, true, waitMillis));
  }

  static String promote(Promotion.Request request) {
    List<String> lines = new ArrayList<>();
    TransferReport report = new TransferReport();
    try {
      new Promotion(request, report, lines::add).run();
      return String.join("\n", lines) + report.problems();
    } catch (IllegalStateException | ServerException failed) {
      return "failed: " + failed.getMessage();
    }
  }

  String promote(boolean hasMirror) {
    return promote(standby.port(), hasMirror, false, 60_000);
  }

  static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Override
  public void close() throws IOException {
    mirror.close();
  }
}
