package io.pontoon.ops.archive.restore;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Disk;
import io.pontoon.common.env.DiskFile;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.LogEntry;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A base and the entries after it on a scratch disk, split by group. */
@NullMarked
final class Spool {
  private static final int ENTRY_HEADER = Long.BYTES + Integer.BYTES;
  private static final int READ_BYTES = 1 << 20;

  /** Receives a group's log entries in order, and returns whether it wants the next one. */
  interface Receiver {
    boolean take(long index, byte[] payload);
  }

  private final Disk disk;
  private final Base base;
  private final BaseFiles files;
  private final Map<Integer, Long> baseIndexes;
  private final Map<Integer, ByteWriter> unwritten = new TreeMap<>();

  /** The changes of the router's options, by time. */
  private final TreeMap<Long, ClusterSettings> options = new TreeMap<>();

  /** Downloads the base into an empty directory. */
  Spool(Timeline timeline, Base base, Disk disk, @Nullable ColdTier tier, Consumer<String> progress)
      throws IOException {
    this.disk = disk;
    this.base = base;
    this.baseIndexes = base.cut().indexes();
    this.files = new BaseFiles(timeline, base, disk, tier);
    try (Reads pieces = timeline.pieces(base)) {
      download(pieces, progress);
    }
  }

  /** Records the option changes in the header of the next log object. */
  void addOptions(LogHeader header) {
    for (LogHeader.Options change : header.options()) {
      if (!change.settings().equals(optionsAt(change.time()))) {
        options.put(change.time(), change.settings());
      }
    }
  }

  ClusterSettings optionsAt(long time) {
    Map.Entry<Long, ClusterSettings> last = options.floorEntry(time);
    return last == null ? ClusterSettings.DEFAULTS : last.getValue();
  }

  private void download(Reads pieces, Consumer<String> progress) throws IOException {
    for (Manifest.Part part : base.manifest().parts()) {
      files.download(
          part,
          pieces,
          done ->
              progress.accept(
                  String.format(
                      Locale.ROOT,
                      "downloading the base: %,d of %,d bytes",
                      done,
                      base.manifest().bytes())));
    }
  }

  /** Returns the directory of this name after deleting its files. */
  static Disk emptied(Disk scratch, String name) throws IOException {
    Disk directory = scratch.directory(name);
    for (String file : directory.list()) {
      directory.delete(file);
    }
    return directory;
  }

  Base base() {
    return base;
  }

  BaseFiles files() {
    return files;
  }

  /** Buffers a log entry until the next {@link #write}, unless the base already contains it. */
  void add(LogEntry entry) {
    if (entry.index() > baseIndexes.getOrDefault(entry.group(), 0L)) {
      ByteWriter to = unwritten.computeIfAbsent(entry.group(), _ -> new ByteWriter(1 << 10));
      int size = ENTRY_HEADER + entry.payload().length;
      int at = to.extend(size);
      ByteBuffer.wrap(to.array(), at, size)
          .putLong(entry.index())
          .putInt(entry.payload().length)
          .put(entry.payload());
    }
  }

  void write() throws IOException {
    for (Map.Entry<Integer, ByteWriter> group : unwritten.entrySet()) {
      try (DiskFile file = disk.open(group.getKey() + ".log")) {
        file.write(
            ByteBuffer.wrap(group.getValue().array(), 0, group.getValue().length()), file.size());
      }
    }
    unwritten.clear();
  }

  void read(int group, Receiver receiver) throws IOException {
    try (DiskFile file = disk.open(group + ".log")) {
      ByteBuffer window = ByteBuffer.allocate(READ_BYTES).limit(0);
      long size = file.size();
      for (long at = 0; at < size; ) {
        if (window.remaining() < ENTRY_HEADER) {
          file.read(window.clear(), at);
          window.flip();
        }
        long index = window.getLong();
        byte[] payload = new byte[window.getInt()];
        int buffered = Math.min(payload.length, window.remaining());
        window.get(payload, 0, buffered);
        if (buffered < payload.length) {
          file.read(
              ByteBuffer.wrap(payload, buffered, payload.length - buffered),
              at + ENTRY_HEADER + buffered);
        }
        at += ENTRY_HEADER + payload.length;
        if (!receiver.take(index, payload)) {
          return;
        }
      }
    }
  }
}
