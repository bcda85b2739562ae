package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Looks whether the keys of a source are in Pontoon as they are there. One that differs while both
 * are in use is looked at again: its last write may have been on its way.
 */
public final class Comparison {
  /** Keys that are asked for together. */
  private static final int BATCH = 500;

  private static final int TRIES = 20;
  private static final int AGAIN_MILLIS = 250;

  /** Expiries may differ by so much: the cluster has a clock of its own. */
  private static final int TOLERANCE_MILLIS = 1_000;

  private static final long UNKNOWN = -3;

  private static final byte[] COUNT = CommandBytes.utf8("COUNT");
  private static final byte[] HUNDREDS = CommandBytes.utf8(Integer.toString(BATCH));

  /** A key as one side has it; {@code expireAt}: ms since 1970, less than 0 for none. */
  private record Seen(ValueSummary value, long expireAt) {}

  private final TransferReport report;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final CommandBytes command = new CommandBytes();

  public Comparison(TransferReport report) {
    this.report = report;
  }

  /** Reads the file once more. */
  public void withFile(Path file, Destination target) {
    try (InputStream bytes = Files.newInputStream(file);
        Pipeline to = new Pipeline(target.place())) {
      RdbInput in = DumpInput.of(bytes, file);
      FileKeys keys = new FileKeys(to);
      RdbReader.read(in, keys);
      keys.compare();
    } catch (IOException e) {
      throw new TransferException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  /** Goes through all keys of a server, whose writes may go on. */
  public void withServer(Endpoint server, Destination target) throws InterruptedException {
    try (Pipeline from = new Pipeline(server);
        Pipeline to = new Pipeline(target.place())) {
      for (int database = 0; database < Database.COUNT; database++) {
        if (database > 0 && !hasKeys(from, database)) {
          continue;
        }
        from.select(database);
        to.select(database);
        withDatabase(from, to);
      }
    }
  }

  private boolean hasKeys(Pipeline server, int database) {
    Reply keyspace = server.ask(command(CommandBytes.utf8("INFO"), CommandBytes.utf8("keyspace")));
    return keyspace.utf8().contains("db" + database + ":");
  }

  private void withDatabase(Pipeline from, Pipeline to) throws InterruptedException {
    String cursor = "0";
    do {
      Reply page =
          from.ask(command(CommandBytes.utf8("SCAN"), CommandBytes.utf8(cursor), COUNT, HUNDREDS));
      if (page.isError()) {
        throw new TransferException("the source answers SCAN with: " + page.utf8());
      }
      cursor = page.parts().getFirst().utf8();
      List<byte[]> keys = page.parts().get(1).parts().stream().map(Reply::bytes).toList();
      List<byte[]> different = different(keys, from, to);
      for (int i = 0; i < TRIES && !different.isEmpty(); i++) {
        ended.await(AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        different = different(different, from, to);
      }
      report.compared(keys.size());
      different.forEach(key -> report.different(name(key)));
    } while (!cursor.equals("0"));
  }

  private static String name(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }

  private CommandBytes command(byte[]... words) {
    return CommandBytes.of(command, List.of(words));
  }

  /** Those that are there and not alike. */
  private List<byte[]> different(List<byte[]> keys, Pipeline from, Pipeline to) {
    return different(keys, look(keys, from), look(keys, to));
  }

  private List<byte[]> different(List<byte[]> keys, List<Seen> source, List<Seen> target) {
    List<byte[]> different = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (source.get(i).value.isTooLong() || target.get(i).value.isTooLong()) {
        report.notCompared(name(keys.get(i)));
      } else if (!isAlike(source.get(i), target.get(i))) {
        different.add(keys.get(i));
      }
    }
    return different;
  }

  private List<Seen> look(List<byte[]> keys, Pipeline at) {
    ValueSummary[] values = new ValueSummary[keys.size()];
    long[] expiries = new long[keys.size()];
    for (int i = 0; i < keys.size(); i++) {
      int place = i;
      // Only the numbers are kept: the values of all these keys may not fit in memory.
      at.send(
          command(CommandBytes.utf8("DUMP"), keys.get(i)),
          reply -> values[place] = ValueSummary.of(reply));
      at.send(
          command(CommandBytes.utf8("PEXPIRETIME"), keys.get(i)),
          reply -> expiries[place] = reply.isError() ? UNKNOWN : reply.number());
    }
    at.await();
    List<Seen> seen = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      seen.add(new Seen(values[i], expiries[i]));
    }
    return seen;
  }

  private static boolean isAlike(Seen source, Seen target) {
    if (source.expireAt >= 0 && source.expireAt < Clock.system().wallMillis() + TOLERANCE_MILLIS) {
      return true; // it goes, or is gone
    }
    boolean expiresAlike =
        source.expireAt == UNKNOWN
            || Math.abs(source.expireAt - target.expireAt) <= TOLERANCE_MILLIS
                && source.expireAt < 0 == target.expireAt < 0;
    return expiresAlike && source.value.isAlike(target.value);
  }

  /** Gathers keys of a file until there are enough to ask for. */
  private final class FileKeys implements RdbReader.Content {
    private final Pipeline to;
    private final List<byte[]> keys = new ArrayList<>();
    private final List<Seen> expected = new ArrayList<>();
    private ValueSummary value;
    private long database;
    private byte[] key;
    private long expireAt;
    private boolean isIgnored;

    FileKeys(Pipeline to) {
      this.to = to;
    }

    void compare() {
      if (keys.isEmpty()) {
        return;
      }
      to.select(database);
      different(keys, expected, look(keys, to)).forEach(key -> report.different(name(key)));
      report.compared(keys.size());
      keys.clear();
      expected.clear();
    }

    @Override
    public ValueVisitor keyBegins(long database, byte[] key, long expireAt) {
      if (database != this.database) {
        compare();
        this.database = database;
      }
      this.key = key;
      this.expireAt = expireAt;
      value = new ValueSummary();
      isIgnored = database >= Database.COUNT;
      return value;
    }

    @Override
    public void keyEnds() {
      if (!isIgnored) {
        keys.add(key);
        expected.add(new Seen(value, expireAt));
      }
      if (keys.size() == BATCH) {
        compare();
      }
    }

    @Override
    public void untold(String what) {
      isIgnored = true;
    }

    @Override
    public void function(byte[] code) {
      // was counted when it was not taken
    }
  }
}
