package io.pontoon.router.status;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** {@code SLOWLOG}: the newest commands that one router has answered late. Thread-safe. */
public final class SlowLog {
  /** Whatever {@code slowlog-max-len} says: an entry may take 6 KB. */
  private static final int LENGTH_MAX = 4_096;

  private static final int SHOWN = 10;

  /** {@code second}: Unix time. */
  public record Entry(long second, long micros, List<String> words, String address, String name) {}

  private final AtomicLong ids = new AtomicLong();
  private final ConcurrentSkipListMap<Long, Entry> entries = new ConcurrentSkipListMap<>();

  public void add(Entry entry, long lengthMax) {
    long id = ids.getAndIncrement();
    entries.put(id, entry);
    entries.headMap(id - Math.min(lengthMax, LENGTH_MAX), true).clear();
  }

  long added() {
    return ids.get();
  }

  /** {@code SLOWLOG LEN}. */
  public void length(RespWriter to) {
    to.integer(entries.size());
  }

  /** {@code SLOWLOG RESET}. */
  public void reset(RespWriter to) {
    entries.clear();
    to.ok();
  }

  /** {@code SLOWLOG GET}. */
  public void get(Args args, RespWriter to) {
    long count = args.count() == 1 ? SHOWN : ArgumentNumbers.number(args, 1).orElse(Long.MIN_VALUE);
    if (args.count() > 2) {
      to.error(CommandErrors.wrongSubcommand("SLOWLOG", args));
    } else if (count < -1) {
      to.error("ERR count should be greater than or equal to -1");
    } else {
      var newest =
          entries.descendingMap().entrySet().stream()
              .limit(count < 0 ? LENGTH_MAX : count)
              .toList();
      to.array(newest.size());
      newest.forEach(each -> write(each.getKey(), each.getValue(), to));
    }
  }

  private static void write(long id, Entry entry, RespWriter to) {
    List<byte[]> words =
        entry.words.stream().map(word -> word.getBytes(StandardCharsets.ISO_8859_1)).toList();
    ReplyValue.write(to, List.of(id, entry.second, entry.micros, words, entry.address, entry.name));
  }
}
