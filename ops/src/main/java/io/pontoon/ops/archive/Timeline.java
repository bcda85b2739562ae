package io.pontoon.ops.archive;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one history of one cluster, under {@code v1/ID/}. The content of a log object or a
 * manifest is, before it is compressed and encrypted:
 *
 * <pre>format 4 | cluster version 4 | length 4 | LogHeader or Manifest | entry fragments</pre>
 */
@NullMarked
public record Timeline(ObjectStore store, Sealer sealer, String id) {
  private static final int FORMAT = 1;
  private static final String ROOT = "v" + FORMAT + "/";

  /**
   * The prefix of the markers' names. Markers are stored outside their timeline's directory,
   * because release 0.5.0 would report them as foreign objects there.
   */
  private static final String MARKERS = "markers/";

  private static final String PRUNED = "-pruned";

  /** The size of each piece of a snapshot, except the last. */
  public static final int PIECE_BYTES = 8 << 20;

  private static final int PREFIX_BYTES = 3 * Integer.BYTES;

  /** All timelines in the store, in the order of their IDs. */
  public static List<Timeline> all(ObjectStore store, Sealer sealer) throws IOException {
    Set<String> ids = new TreeSet<>(store.directories(ROOT));
    // Also find timelines by their markers. If the listing omitted one, another cluster's timeline
    // could appear to be the only one.
    for (ObjectStore.Entry marker : store.listAll(MARKERS)) {
      String id = marker.name().substring(MARKERS.length());
      if (!id.endsWith(PRUNED)
          && !ids.contains(id)
          && !store.list(ROOT + id + "/", "").entries().isEmpty()) {
        ids.add(id);
      }
    }
    return ids.stream()
        .filter(id -> id.matches("[0-9a-f]{16}"))
        .map(id -> new Timeline(store, sealer, id))
        .toList();
  }

  /** The timeline with this ID, or all timelines if the ID is null. Throws if there is none. */
  public static List<Timeline> named(ObjectStore store, Sealer sealer, @Nullable String id)
      throws IOException {
    List<Timeline> all = all(store, sealer);
    if (all.isEmpty()) {
      throw ArchiveException.refused(
          store.directories("").stream().anyMatch(name -> name.matches("v([2-9]|[1-9]\\d+)"))
              ? store.url("") + " has a format that this release does not know; use a newer release"
              : "there is no archive at "
                  + store.url("")
                  + "; check the URL, or begin one with 'pontoon archive run'");
    }
    List<Timeline> found = all.stream().filter(each -> id == null || each.id.equals(id)).toList();
    if (found.isEmpty()) {
      throw ArchiveException.refused(
          store.url("") + " has no timeline '" + id + "'; --timeline takes one of " + ids(all));
    }
    return found;
  }

  /** Returns the single result of {@link #named}, and fails if there are several. */
  public static Timeline only(List<Timeline> found) throws ArchiveException {
    if (found.size() > 1) {
      throw ArchiveException.refused(
          "the archive has several timelines: "
              + ids(found)
              + "; choose one with --timeline ('pontoon archive list' describes them)");
    }
    return found.getFirst();
  }

  /**
   * Fails unless objects can be stored. A failure to delete the test object is ignored, because
   * only pruning needs that permission.
   */
  public static void checkWritable(ObjectStore store, Sealer sealer) throws StoreException {
    String name = ROOT + "write-test";
    store.put(name, sealer.seal(name, new byte[0]));
    try {
      store.delete(name);
    } catch (StoreException stays) {
      // The test object is outside every timeline, and the next start replaces it.
    }
  }

  private static String ids(List<Timeline> timelines) {
    return timelines.stream().map(Timeline::id).collect(Collectors.joining(", "));
  }

  private String path(Object name) {
    return ROOT + id + "/" + name;
  }

  /** An object's location, for messages. */
  public String url(Object name) {
    return store.url(path(name));
  }

  /** The names that have a prefix and are greater than {@code after}, relative to the timeline. */
  public Stream<String> names(String prefix, String after) throws StoreException {
    return relative(store.listAll(path(prefix), after.isEmpty() ? "" : path(after)));
  }

  /**
   * All objects whose names sort after {@code after}, with their names relative to the timeline.
   */
  Stream<ObjectStore.Entry> entries(String after) throws StoreException {
    int prefix = path("").length();
    return store.listAll(path(""), after.isEmpty() ? "" : path(after)).stream()
        .map(entry -> new ObjectStore.Entry(entry.name().substring(prefix), entry.size()));
  }

  /** The first page of {@link #names}. */
  public List<String> firstNames(String prefix, String after) throws StoreException {
    return relative(store.list(path(prefix), after.isEmpty() ? "" : path(after)).entries())
        .toList();
  }

  private Stream<String> relative(List<ObjectStore.Entry> entries) {
    int prefix = path("").length();
    return entries.stream().map(entry -> entry.name().substring(prefix));
  }

  /** The objects of all bases, including unfinished ones; the oldest first. */
  Map<BaseName, List<String>> baseObjects() throws StoreException {
    Map<BaseName, List<String>> objects = new LinkedHashMap<>();
    for (String name : names("base/", "").toList()) {
      BaseName base = BaseName.ofObject(name);
      if (base != null) {
        objects.computeIfAbsent(base, _ -> new ArrayList<>()).add(name);
      }
    }
    return objects;
  }

  /**
   * Whether a base that was listed has since been pruned. Pruning deletes a base's manifest before
   * any object that the base needs.
   */
  public boolean isPruned(BaseName base) throws StoreException {
    try {
      store.get(path(base.manifest()));
      return false;
    } catch (StoreException failed) {
      if (!ArchiveException.isUnreadable(failed)) {
        throw failed;
      }
      return failed.kind() == StoreException.Kind.MISSING;
    }
  }

  /** The bases that have a manifest, the oldest first. */
  public List<BaseName> finishedBases() throws StoreException {
    return BaseName.finished(baseObjects());
  }

  /** Returns the timeline's marker, or {@link Marker#NONE} if there is none. */
  public Marker marker() throws IOException {
    return readMarker(MARKERS + id);
  }

  public void mark(Marker marker) throws StoreException {
    writeMarker(MARKERS + id, marker);
  }

  /** Records that the bases before this one are deleted on purpose. */
  void markPruned(BaseName kept) throws StoreException {
    writeMarker(MARKERS + id + PRUNED, new Marker("", List.of(kept.manifest()), List.of()));
  }

  /** Whether pruning has begun to delete this base. */
  boolean isMarkedPruned(BaseName base) throws IOException {
    return readMarker(MARKERS + id + PRUNED).bases().stream().anyMatch(base::isBefore);
  }

  void deleteMarkers() throws StoreException {
    store.delete(MARKERS + id);
    store.delete(MARKERS + id + PRUNED);
  }

  private void writeMarker(String name, Marker marker) throws StoreException {
    store.put(name, sealer.seal(name, MessageCodec.encode(marker)));
  }

  private Marker readMarker(String name) throws IOException {
    try {
      return MessageCodec.decode(Marker.class, sealer.open(name, store.get(name)));
    } catch (StoreException failed) {
      if (failed.kind() != StoreException.Kind.MISSING) {
        throw failed;
      }
      return Marker.NONE;
    } catch (IllegalArgumentException unreadable) {
      throw ArchiveException.damaged(store.url(name) + " is damaged", unreadable);
    }
  }

  public void put(String name, byte[] content) throws StoreException {
    store.put(path(name), sealer.seal(path(name), content));
  }

  void delete(String name) throws StoreException {
    store.delete(path(name));
  }

  private byte[] get(String name) throws IOException {
    return sealer.open(path(name), store.get(path(name)));
  }

  /** Encodes a log object or a manifest, before compression and encryption. */
  public static byte[] content(int clusterVersion, Record header, ByteWriter fragments) {
    byte[] encoded = MessageCodec.encode(header);
    return ByteBuffer.allocate(PREFIX_BYTES + encoded.length + fragments.length())
        .putInt(FORMAT)
        .putInt(clusterVersion)
        .putInt(encoded.length)
        .put(encoded)
        .put(fragments.array(), 0, fragments.length())
        .array();
  }

  /** Returns the header's bytes, and positions {@code content} after them. */
  private ByteBuffer header(String name, ByteBuffer content) throws ArchiveException {
    if (content.remaining() < PREFIX_BYTES) {
      throw ArchiveException.damaged(url(name) + " is not an object of an archive");
    }
    int format = content.getInt();
    int version = content.getInt();
    if (format != FORMAT || version > ClusterVersion.CURRENT) {
      throw ArchiveException.refused(
          "%s has format %d and cluster version %d, and this release knows %d and %d; use a newer release"
              .formatted(url(name), format, version, FORMAT, ClusterVersion.CURRENT));
    }
    int length = Math.clamp(content.getInt(), 0, content.remaining());
    ByteBuffer header = content.slice(content.position(), length);
    content.position(content.position() + length);
    return header;
  }

  public LogObject log(LogName name) throws IOException {
    return log(name, () -> store.get(path(name)));
  }

  /** Begins to download log objects, which {@link #log(LogName, Reads)} then takes in order. */
  Reads logs(List<LogName> names, ToLongFunction<LogName> sizes) {
    return store.getAll(
        names.stream()
            .map(name -> new ObjectStore.Entry(path(name), sizes.applyAsLong(name)))
            .iterator());
  }

  public LogObject log(LogName name, Reads from) throws IOException {
    ByteBuffer content = ByteBuffer.wrap(sealer.open(path(name), from.next()));
    try {
      LogHeader header = MessageCodec.decode(LogHeader.class, header(name.toString(), content));
      return new LogObject(name, header, content.slice(), hash(content.array()));
    } catch (IllegalArgumentException unreadable) {
      throw ArchiveException.damaged(
          url(name) + " is damaged: " + unreadable.getMessage(), unreadable);
    }
  }

  public Base base(BaseName name) throws IOException {
    ByteBuffer content = ByteBuffer.wrap(get(name.manifest()));
    try {
      return new Base(name, MessageCodec.decode(Manifest.class, header(name.manifest(), content)));
    } catch (IllegalArgumentException unreadable) {
      throw ArchiveException.damaged(
          url(name.manifest()) + " is damaged: " + unreadable.getMessage(), unreadable);
    }
  }

  /** A piece of a snapshot, checked against the manifest. */
  public byte[] piece(Base base, Manifest.Part part, int number) throws IOException {
    return piece(
        base, part, number, () -> store.get(path(base.name().piece(part.group(), number))));
  }

  /** Begins to download all pieces of a base, in the order of its manifest. */
  public Reads pieces(Base base) {
    return pieces(base, base.manifest().parts());
  }

  /** The same for some of its snapshots. */
  public Reads pieces(Base base, List<Manifest.Part> parts) {
    List<ObjectStore.Entry> pieces = new ArrayList<>();
    for (Manifest.Part part : parts) {
      for (int number = 0; number < part.hashes().size(); number++) {
        pieces.add(
            new ObjectStore.Entry(
                path(base.name().piece(part.group(), number)), Math.min(part.size(), PIECE_BYTES)));
      }
    }
    return store.getAll(pieces.iterator());
  }

  public byte[] piece(Base base, Manifest.Part part, int number, Reads from) throws IOException {
    String name = base.name().piece(part.group(), number);
    byte[] piece = sealer.open(path(name), from.next());
    if (!Arrays.equals(hash(piece), part.hashes().get(number))) {
      throw ArchiveException.damaged(
          url(name) + " is damaged: its hash is not the one in the manifest");
    }
    return piece;
  }

  public static byte[] hash(byte[] content) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(content);
    } catch (NoSuchAlgorithmException everyJdkHasIt) {
      throw new IllegalStateException(everyJdkHasIt);
    }
  }
}
