package io.pontoon.ops.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptException;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.DumpInput;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.IgnoredStream;
import io.pontoon.ops.transfer.key.IgnoredValue;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that a cluster can hold all of a dump, before the restore changes anything. A check is
 * skipped if the user lacks the permission for it.
 */
@NullMarked
public final class TargetFit implements Snapshots.Keys {
  private final Endpoint target;
  private final Functions libraries;
  private final long now = Clock.system().wallMillis();
  private final Size size = new Size();

  private TargetFit(Endpoint target, Functions libraries) {
    this.target = target;
    this.libraries = libraries;
  }

  /**
   * Reads a dump that is known to be intact.
   *
   * @throws TransferException if the cluster lacks the memory or a type, or has conflicting
   *     functions or indexes
   */
  public static void require(Path file, Endpoint target) throws IOException {
    TargetFit fit;
    long maxmemory;
    long replicas;
    try (SourceServer server = new SourceServer(target)) {
      fit = new TargetFit(target, Functions.of(server.call("FUNCTION", "LIST", "WITHCODE")));
      maxmemory = server.capacity();
      replicas = replicas(server);
    }
    try (InputStream bytes = Files.newInputStream(file)) {
      Snapshots.read(DumpInput.of(bytes, file), false, fit);
    }
    if (fit.size.clusterVersion > 0 && lacksVersion(target, fit.size.clusterVersion)) {
      throw fit.refusal(
          "cannot store the backup's newer types of values, or its search indexes;"
              + " upgrade all its members, then run UPGRADE FINISH");
    }
    if (maxmemory > 0 && fit.size.bytes * replicas > maxmemory) {
      throw fit.refusal(
          String.format(
              Locale.ROOT,
              "has a maxmemory of %,d bytes, and needs more than %,d for all replicas of these"
                  + " keys; raise maxmemory, memory.max or tiering.data-max, or add nodes",
              maxmemory,
              fit.size.bytes * replicas));
    }
  }

  /**
   * Whether the cluster version is below {@code version}. A cluster with a lower version refuses
   * only the writes of the newer data types. So this method sends a harmless write: it deletes from
   * a key that does not exist.
   */
  private static boolean lacksVersion(Endpoint target, int version) {
    try (SourceServer server = new SourceServer(target)) {
      String key = "pontoon:restore:" + UUID.randomUUID();
      Reply reply =
          version > ClusterVersion.MODULE_TYPES
              ? server.call("FT.SUGDEL", key, "x")
              : server.call("JSON.DEL", key);
      return reply.isError() && reply.utf8().matches("(?s).*(unknown command|cluster version).*");
    }
  }

  /**
   * The number of replicas of each key. It is the lower of the replication factor and one group's
   * actual replica count. A small cluster has fewer replicas than its replication factor, and a
   * group that is being moved has more for a while.
   */
  private static long replicas(SourceServer server) {
    Reply cluster = server.call("REPLICAS");
    Reply group = server.call("REPLICAS", "pontoon:restore");
    if (cluster.isError() || group.isError()) {
      return 1;
    }
    return Math.min(
        field(cluster, "replication_factor").number(), field(group, "replicas").parts().size() + 1);
  }

  private static Reply field(Reply map, String name) {
    return map.parts().get(map.parts().stream().map(Reply::utf8).toList().indexOf(name) + 1);
  }

  private TransferException refusal(String why) {
    return new TransferException(
        "nothing was restored: the cluster at " + target.place() + " " + why);
  }

  @Override
  public ValueVisitor begin(Key key, long expireAt) {
    if (expireAt >= 0 && expireAt <= now) {
      return IgnoredValue.INSTANCE;
    }
    size.bytes += key.name().length;
    return size;
  }

  /** Checks the dump's search indexes, which need the same cluster version as module types. */
  @Override
  public void about(String name, String value) {
    if (!name.equals(RdbWriter.SEARCH_CATALOG)) {
      return;
    }
    size.needs(ClusterVersion.MODULE_TYPES);
    try (SourceServer server = new SourceServer(target)) {
      IndexWriter.conflict(
              value, index -> server.call("FT.INFO", new String(index.getBytes(ISO_8859_1), UTF_8)))
          .ifPresent(index -> {
            throw refusal(
                "has the search index or alias '%s', which conflicts with one in the backup; remove it with FT.DROPINDEX, FT.ALIASDEL or FLUSHALL"
                    .formatted(index));
          });
    }
  }

  /**
   * Checks a function library of the dump for conflicts. {@code FLUSHALL} keeps libraries, so even
   * a cluster without keys may have some.
   */
  @Override
  public void function(byte[] code) {
    if (libraries.contains(code)) {
      return;
    }
    Set<String> wanted = names(code);
    libraries
        .codes()
        .forEach((name, theirs) -> {
          if (names(theirs).stream().anyMatch(wanted::contains)) {
            throw refusal(
                "has the function library '%s', which conflicts with one in the backup; remove it with FUNCTION DELETE %s"
                    .formatted(name, name));
          }
        });
  }

  /** The names that a library defines: its own and those of its functions, which ignore case. */
  private static Set<String> names(byte[] code) {
    try {
      Script library = Script.library(code);
      Set<String> names = new HashSet<>(Set.of("library " + library.libraryName()));
      library.functions().forEach(each -> names.add(each.name().toLowerCase(Locale.ROOT)));
      return Set.copyOf(names);
    } catch (ScriptException invalid) {
      return Set.of(); // It does not compile here; the cluster decides.
    }
  }

  /** A lower bound on the memory of the keys, so that no restore is refused that would succeed. */
  private static final class Size extends IgnoredValue {
    private long bytes;
    private int clusterVersion;

    void needs(int version) {
      clusterVersion = Math.max(clusterVersion, version);
    }

    @Override
    public void module(ModuleType type, ModuleInput fields) {
      needs(type.clusterVersion());
    }

    @Override
    public void string(byte[] value) {
      bytes += value.length;
    }

    @Override
    public void element(byte[] element) {
      bytes += element.length;
    }

    @Override
    public void member(byte[] member) {
      bytes += member.length;
    }

    @Override
    public void field(byte[] name, byte[] value) {
      bytes += (long) name.length + value.length;
    }

    @Override
    public void scored(byte[] member, double score) {
      bytes += member.length;
    }

    @Override
    public void array(long cursor) {
      needs(ClusterVersion.REDIS_8);
    }

    @Override
    public void indexed(long index, byte[] value) {
      bytes += value.length;
    }

    @Override
    public StreamVisitor stream() {
      return new IgnoredStream() {
        @Override
        public void entry(long millis, long sequence, List<byte[]> content) {
          for (int value = 1; value < content.size(); value += 2) {
            bytes += content.get(value).length;
          }
        }
      };
    }
  }
}
