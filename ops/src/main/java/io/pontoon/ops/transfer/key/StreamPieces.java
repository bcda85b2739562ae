package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.StreamWriter;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.source.CommandReader;
import io.pontoon.ops.source.SpoolFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Turns a stream into commands. The consumer groups always travel in the RESTORE payload, because
 * no command restores all of their state. That payload must be sent first, but a dump has the
 * groups after the entries. So the entries of a large stream wait in a temporary file, and are
 * added after the payload.
 */
@NullMarked
public final class StreamPieces implements StreamVisitor {
  /**
   * The maximum number of pending entries in the RESTORE payload. The limit exists because a
   * payload may have only a limited number of elements. Further pending entries are created with
   * XCLAIM.
   */
  private static final int PENDING_MAX = 200_000;

  /**
   * Redis's default for both stream-idmp-duration and stream-idmp-maxsize. These options set how
   * long a stream remembers the IDs of an idempotent producer, and how many of them.
   */
  static final long IDEMPOTENCE_DEFAULT = 100;

  private record Id(long millis, long sequence) implements Comparable<Id> {
    static Id parse(byte[] text) {
      String[] parts = Words.keyword(text).split("-", 2);
      return new Id(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
    }

    @Override
    public int compareTo(Id other) {
      int order = Long.compareUnsigned(millis, other.millis);
      return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
      return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
  }

  private record Entry(Id id, List<byte[]> content) {}

  private record Delivery(long at, long count) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Reader(byte[] name, long seenAt, long activeAt, List<Id> owned) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Group(
      byte[] name,
      Id last,
      long read,
      Map<Id, Delivery> pending,
      List<Reader> consumers,
      List<Id> released) {}

  @SuppressWarnings("ArrayRecordComponent")
  private record Produced(byte[] name, Id entry) {}

  private record Claim(Group group, Reader consumer, Id id, Delivery delivery) {}

  private static final Id ZERO = new Id(0, 0);

  private final byte[] key;
  private final ValuePieces.Sink sink;
  private final Path tempDirectory;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Group> groups = new ArrayList<>();
  private final List<Claim> claims = new ArrayList<>();
  private final Map<Key, List<Produced>> producers = new LinkedHashMap<>();
  private final long[] idempotence = {IDEMPOTENCE_DEFAULT, IDEMPOTENCE_DEFAULT};
  private final long[] idempotenceCounts = {0, 0};
  private @Nullable SpoolFile spooled;
  private long bytes;
  private int pendingKept;
  private Id last = ZERO;
  private Id deleted = ZERO;
  private long added;

  /** Whether the stream has state that only the format of Redis 8.8 holds. */
  private boolean isExtended;

  StreamPieces(byte[] key, ValuePieces.Sink sink, Path tempDirectory) {
    this.key = key;
    this.sink = sink;
    this.tempDirectory = tempDirectory;
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {
    entries.add(new Entry(new Id(millis, sequence), content));
    bytes += entryBytes(content);
    if (bytes > ValuePieces.PIECE) {
      spool();
    }
  }

  /**
   * The size of an entry. A stream needs a temporary file when its entries together exceed {@link
   * ValuePieces#PIECE}.
   */
  public static long entryBytes(List<byte[]> content) {
    return content.stream().mapToLong(string -> string.length + 8).sum();
  }

  private SpoolFile spool() {
    SpoolFile file = spooled == null ? new SpoolFile(tempDirectory) : spooled;
    spooled = file;
    CommandBytes commands = new CommandBytes();
    for (Entry entry : entries) {
      commands.begin(3 + entry.content.size()).add("XADD").add(key).add(entry.id.toString());
      entry.content.forEach(commands::add);
    }
    file.append(commands.array(), 0, commands.length());
    entries.clear();
    bytes = 0;
    return file;
  }

  @Override
  public void head(
      long lastMillis,
      long lastSequence,
      long maxDeletedMillis,
      long maxDeletedSequence,
      long entriesAdded) {
    last = new Id(lastMillis, lastSequence);
    deleted = new Id(maxDeletedMillis, maxDeletedSequence);
    added = entriesAdded;
  }

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {
    Id id = new Id(lastMillis, lastSequence);
    groups.add(
        new Group(
            name, id, entriesRead, new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>()));
  }

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {
    groups.getLast().pending.put(new Id(millis, sequence), new Delivery(deliveredAt, deliveries));
  }

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {
    groups.getLast().consumers.add(new Reader(name, seenAt, activeAt, new ArrayList<>()));
  }

  @Override
  public void owned(long millis, long sequence) {
    Group group = groups.getLast();
    Reader consumer = group.consumers.getLast();
    Id id = new Id(millis, sequence);
    Delivery delivery = pendingKept++ < PENDING_MAX ? null : group.pending.remove(id);
    if (delivery == null) {
      consumer.owned.add(id);
    } else {
      claims.add(new Claim(group, consumer, id, delivery));
    }
  }

  @Override
  public void released(long millis, long sequence) {
    groups.getLast().released.add(new Id(millis, sequence));
    isExtended = true;
  }

  @Override
  public void idempotence(long durationSeconds, long maxSize) {
    idempotence[0] = durationSeconds;
    idempotence[1] = maxSize;
    isExtended |= durationSeconds != IDEMPOTENCE_DEFAULT || maxSize != IDEMPOTENCE_DEFAULT;
  }

  @Override
  public void idempotentId(byte[] producer, byte[] id, long millis, long sequence) {
    producers
        .computeIfAbsent(new Key(0, producer), _ -> new ArrayList<>())
        .add(new Produced(id, new Id(millis, sequence)));
    isExtended = true;
  }

  @Override
  public void idempotenceCounts(long addedIds, long duplicates) {
    idempotenceCounts[0] = addedIds;
    idempotenceCounts[1] = duplicates;
    isExtended |= addedIds > 0;
  }

  /** Sends the stream. */
  void end() {
    if (spooled == null && claims.isEmpty()) {
      sink.whole(payload(last, deleted, added));
      return;
    }
    NavigableSet<Id> placeholders = new TreeSet<>();
    claims.forEach(claim -> placeholders.add(claim.id));
    Id first = sendEntries(placeholders);
    for (Claim claim : claims) {
      List<byte[]> words =
          Words.of("XCLAIM", key, claim.group.name, claim.consumer.name, 0, claim.id);
      words.addAll(
          Words.of(
              "TIME", claim.delivery.at, "RETRYCOUNT", claim.delivery.count, "FORCE", "JUSTID"));
      sink.moreUnawaited(words);
    }
    // XDEL records the largest deleted ID, which XSETID cannot reset. XTRIM does not record it.
    NavigableSet<Id> trimmed = first == null ? placeholders : placeholders.headSet(first, false);
    if (!trimmed.isEmpty()) {
      sink.more(
          first == null
              ? Words.of("XTRIM", key, "MAXLEN", 0)
              : Words.of("XTRIM", key, "MINID", first),
          true);
      trimmed.clear();
    }
    placeholders.forEach(id -> sink.moreUnawaited(Words.of("XDEL", key, id)));
    sink.more(Words.of("XSETID", key, last, "ENTRIESADDED", added, "MAXDELETEDID", deleted), true);
  }

  /**
   * Sends the groups and the entries, and returns the first entry's ID. XCLAIM needs an entry, so a
   * placeholder is added for each claimed ID that the stream has deleted.
   *
   * @param claimed loses the IDs that have entries, so that those of the placeholders remain
   */
  private @Nullable Id sendEntries(NavigableSet<Id> claimed) {
    Id first = null;
    Id previous = ZERO;
    try (SpoolFile file = spool()) {
      sink.first(payload(ZERO, ZERO, 0));
      RdbInput in = new RdbInput(file.reader(), 0);
      while (!in.isAtEnd()) {
        List<byte[]> add = CommandReader.next(in);
        Id id = Id.parse(add.get(2));
        claimed.remove(id);
        claimed.subSet(previous, false, id, false).forEach(this::addPlaceholder);
        sink.moreUnawaited(add);
        first = first == null ? id : first;
        previous = id;
      }
    }
    claimed.tailSet(previous, false).forEach(this::addPlaceholder);
    return first;
  }

  private void addPlaceholder(Id id) {
    sink.moreUnawaited(Words.of("XADD", key, id, "", ""));
  }

  private byte[] payload(Id lastId, Id deletedId, long entriesAdded) {
    ValueWriter value = new ValueWriter(256);
    // Redis 7.2's form is the oldest that records when a consumer was last active.
    StreamWriter to =
        new StreamWriter(
            value, isExtended ? ValueForm.STREAM_LISTPACKS_5 : ValueForm.STREAM_LISTPACKS_3);
    for (Entry entry : entries) {
      to.entry(entry.id.millis, entry.id.sequence, entry.content.size());
      entry.content.forEach(string -> to.add(string, 0, string.length));
      to.endEntry();
    }
    to.endEntries(entries.size());
    for (Id id : List.of(lastId, entries.isEmpty() ? ZERO : entries.getFirst().id, deletedId)) {
      to.id(id.millis, id.sequence);
    }
    to.number(entriesAdded);
    to.number(groups.size());
    groups.forEach(group -> write(group, to));
    if (isExtended) {
      writeProducers(to);
    }
    return ValuePieces.finish(value);
  }

  private void write(Group group, StreamWriter to) {
    to.name(group.name);
    to.id(group.last.millis, group.last.sequence);
    to.number(group.read);
    to.number(group.pending.size());
    group.pending.forEach((id, delivery) -> {
      to.rawId(id.millis, id.sequence);
      to.time(delivery.at);
      to.number(delivery.count);
    });
    to.number(group.consumers.size());
    for (Reader consumer : group.consumers) {
      to.name(consumer.name);
      to.time(consumer.seenAt);
      to.time(consumer.activeAt);
      write(consumer.owned, to);
    }
    if (isExtended) {
      write(group.released, to);
    }
  }

  private static void write(List<Id> ids, StreamWriter to) {
    to.number(ids.size());
    ids.forEach(id -> to.rawId(id.millis, id.sequence));
  }

  private void writeProducers(StreamWriter to) {
    Arrays.stream(idempotence).forEach(to::number);
    to.number(producers.size());
    producers.forEach((producer, ids) -> {
      to.name(producer.name());
      to.number(ids.size());
      for (Produced produced : ids) {
        to.name(produced.name);
        to.id(produced.entry.millis, produced.entry.sequence);
      }
    });
    Arrays.stream(idempotenceCounts).forEach(to::number);
  }
}
