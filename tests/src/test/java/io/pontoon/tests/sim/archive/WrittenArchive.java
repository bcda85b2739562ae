package io.pontoon.tests.sim.archive;

import io.netty.buffer.Unpooled;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.EntryFragment;
import io.pontoon.common.protocol.archive.ReplaySettings;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.LogHeader;
import io.pontoon.ops.archive.LogName;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.transfer.key.Words;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** An archive of two groups, whose entries, cuts and objects a test writes one by one. */
final class WrittenArchive {
  static final long LOOP = 7;
  private static final CommandTable TABLE = CommandTable.standard();

  final NavigableMap<String, byte[]> objects = new TreeMap<>();
  final StoreView store = new StoreView(objects, Set.of());
  final Timeline timeline = new Timeline(store, Sealer.unencrypted(), "0".repeat(16));
  final ClusterMap map =
      Bootstrap.map("source", List.of(new NodeInfo(1, "a", 7001, "")), 2, 1, 150);
  final SortedMap<Integer, Long> indexes = new TreeMap<>(Map.of(1, 0L, 2, 0L));
  private final ByteWriter fragments = new ByteWriter(256);

  long time = 1_700_000_000_000L;
  String run = "1".repeat(16);
  int range = 1;
  int version = ClusterVersion.CURRENT;
  LogName last;
  byte[] lastHash = {};
  private long sessions;
  private byte[] payload;

  WrittenArchive() throws IOException {
    store(true);
  }

  /** Stores a base with these snapshots; without any, all groups begin empty. */
  void base(Manifest.Part... parts) throws IOException {
    Manifest manifest =
        new Manifest(
            "source",
            last.toString(),
            lastHash,
            0,
            MessageCodec.encode(map),
            new ReplaySettings(1_000_000, 3_600_000, false),
            List.of(parts));
    timeline.put(
        new BaseName(last.sequence(), last.time(), run).manifest(),
        Timeline.content(version, manifest, new ByteWriter(0)));
  }

  /** Stores the entries so far as an object that ends with a cut. */
  LogName store(boolean isConsistent) throws IOException {
    time += 1_000;
    List<LogHeader.Position> positions = new ArrayList<>();
    indexes.forEach((group, index) -> positions.add(new LogHeader.Position(group, index, 0)));
    LogHeader header =
        new LogHeader(
            last == null ? "" : last.toString(),
            lastHash,
            0,
            positions,
            List.of(Cut.of(time, isConsistent, indexes)),
            List.of(),
            List.of(),
            true,
            List.of(),
            List.of());
    byte[] content = Timeline.content(version, header, fragments);
    fragments.clear();
    last =
        new LogName(
            last == null ? 1 : last.sequence() + 1,
            isConsistent ? time : last.time(),
            run,
            range,
            false);
    lastHash = Timeline.hash(content);
    timeline.put(last.toString(), content);
    return last;
  }

  String path(LogName name) {
    return timeline.url(name);
  }

  /** A key of this group that begins with the prefix. */
  String key(int group, String prefix) {
    return IntStream.range(0, 100)
        .mapToObj(i -> prefix + i)
        .filter(key -> map.slots().of(PrefixRules.NONE.slot(bytes(key))) == group)
        .findFirst()
        .orElseThrow();
  }

  void log(int group, Consumer<LogPayload.Builder> sections) {
    LogPayload.Builder entry = new LogPayload.Builder();
    entry.clusterVersion(ClusterVersion.CURRENT);
    sections.accept(entry);
    payload = entry.take(false, time, sessions);
    repeat(group);
  }

  /** Logs the last entry again, as a second archiver does. */
  void repeat(int group) {
    EntryFragment.of(group, indexes.merge(group, 1L, Long::sum), 1, payload, 0, payload.length)
        .write(fragments);
  }

  void write(int group, byte[] command) {
    log(
        group,
        entry ->
            entry.addBatch(
                ++sessions,
                1,
                0,
                Integer.MAX_VALUE,
                1,
                command.length,
                Unpooled.wrappedBuffer(command)));
  }

  void write(int group, String line) {
    write(group, command(line));
  }

  /** Logs a part of a transaction of both groups. */
  void prepare(int group, long number, int flags, List<String> keys, byte[]... commands) {
    List<byte[]> words =
        Words.of(
            new PartHeader(flags, LOOP, number, Long.MAX_VALUE, 0, 0, List.of(1, 2)).encode(),
            keys.size());
    keys.forEach(key -> words.add(bytes(key)));
    words.addAll(List.of(commands));
    write(group, internal("prepare", words));
  }

  void end(int group, long number, String how) {
    write(
        group,
        internal(
            how,
            Words.of(ByteBuffer.allocate(16).putLong(LOOP).putLong(number).array(), new byte[8])));
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static byte[] command(String line) {
    List<String> words = List.of(line.split(" "));
    Args args = Args.of(words.stream().skip(1).map(WrittenArchive::bytes).toList());
    return encode(TABLE.find(words.getFirst()).refine(args), args);
  }

  static byte[] internal(String row, List<byte[]> words) {
    return encode(TABLE.internal(row), Args.of(words));
  }

  private static byte[] encode(CommandSpec spec, Args args) {
    return encode(spec, 0, args);
  }

  static byte[] encode(CommandSpec spec, int flags, Args args) {
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(to, CommandCodec.write(to, 0, spec.id(), flags, args));
  }
}
