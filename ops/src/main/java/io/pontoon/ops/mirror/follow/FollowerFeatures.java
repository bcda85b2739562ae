package io.pontoon.ops.mirror.follow;

import io.pontoon.common.command.CatalogKey;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.resp.Args;
import io.pontoon.common.script.Script;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.mirror.FollowerProfile;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides from a {@link FollowerProfile} which types, commands and options may be sent. */
@NullMarked
final class FollowerFeatures {
  /** The release of Redis from which Valkey descends. */
  private static final int REDIS_OF_VALKEY = 702;

  /** The release that built in the modules, and that most of their rows name as their first. */
  private static final int WITH_MODULES = 800;

  private static final int WITH_ARRAYS = 808;

  /** What every follower knows, whatever {@code --for} says. */
  private static final FollowerFeatures OLDEST =
      new FollowerFeatures(new FollowerProfile(RdbTarget.parse("redis-7.0"), Set.of(), false));

  private final FollowerProfile profile;
  private final int release;

  /** For each known row's ID, its options that the followers lack. */
  private final Map<Integer, List<String>> unknownOptions = new HashMap<>();

  private long skippedKeys;
  private boolean isTargetSpecific;

  FollowerFeatures(FollowerProfile profile) {
    this.profile = profile;
    RdbTarget server = profile.server();
    this.release =
        profile.isPontoon()
            ? Integer.MAX_VALUE
            : server.isValkey() ? REDIS_OF_VALKEY : server.release();
    CommandTable.standard().rows().forEach(this::add);
  }

  private void add(CommandSpec row) {
    boolean isOfModule = ModuleType.ofCommandGroup(row.group()).isPresent();
    int known = isOfModule ? Math.max(release, WITH_MODULES) : release;
    if (!row.isInternal() && RdbTarget.releaseOf(row.since()) <= known) {
      unknownOptions.put(row.id(), tokensAfter(known, row.docs().arguments()).toList());
    }
    row.subcommands().forEach(this::add);
  }

  private static Stream<String> tokensAfter(int known, List<CommandSpec.Argument> arguments) {
    return arguments.stream()
        .flatMap(each ->
            RdbTarget.releaseOf(each.since()) > known
                ? Stream.concat(Stream.of(each.token()), tokensAfter(-1, each.arguments()))
                : tokensAfter(known, each.arguments()))
        .filter(token -> !token.isEmpty())
        .map(token -> token.toUpperCase(Locale.ROOT));
  }

  FollowerProfile profile() {
    return profile;
  }

  long skippedKeys() {
    return skippedKeys;
  }

  /** Whether a command, value or library was written that not every Redis and Valkey accepts. */
  boolean isTargetSpecific() {
    return isTargetSpecific;
  }

  void wrote(boolean isSpecific) {
    isTargetSpecific |= isSpecific;
  }

  /** Whether a call may be forwarded. If so, it counts as written. */
  boolean admits(CommandSpec row, Args args) {
    boolean isKnown = knows(row, args);
    wrote(isKnown && !OLDEST.knows(row, args));
    return isKnown;
  }

  /** Whether a command without newer options may be sent. If so, it counts as written. */
  boolean admits(CommandSpec row) {
    boolean isKnown = knows(row);
    wrote(isKnown && !OLDEST.knows(row));
    return isKnown;
  }

  /**
   * Whether the followers know a call. A value that is spelled like an unknown option counts as
   * one.
   */
  private boolean knows(CommandSpec row, Args args) {
    List<String> unknown = unknownOptions.get(row.id());
    if (unknown == null) {
      return false;
    }
    for (String token : unknown) {
      for (int i = 0; i < args.count(); i++) {
        if (args.is(i, token)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Whether the followers know a command, at least without its newer options. */
  private boolean knows(CommandSpec row) {
    // Valkey 9 has this command with Redis's syntax, and sets no field's deadline without it.
    return unknownOptions.containsKey(row.id())
        || (row.name().equals("hpexpireat") && profile.server().hasFieldExpiry());
  }

  /**
   * Whether calls on a value may be forwarded. Documents and suggestions were never compared with a
   * real module, so only Pontoon gets their calls.
   */
  boolean forwardsCallsOn(Keyspace keyspace, long entry) {
    ValueType type = keyspace.type(entry);
    return hasTypeOf(keyspace, entry)
        && (profile.isPontoon() || (type != ValueType.JSON && type != ValueType.SUGGESTIONS));
  }

  boolean has(FollowerProfile.ServerModule module) {
    return profile.modules().contains(module);
  }

  boolean hasTypeOf(Keyspace keyspace, long entry) {
    return remedy(keyspace, entry) == null;
  }

  /** What the followers need to hold a value, or null if they have it. */
  private @Nullable String remedy(Keyspace keyspace, long entry) {
    return switch (keyspace.type(entry)) {
      case STRING, HASH, LIST, SET, SORTED_SET, STREAM, PAGE, LAZY_FREE -> null;
      case ARRAY -> release >= WITH_ARRAYS ? null : "use Redis 8.8 or later";
      case VECTOR_SET -> release >= WITH_MODULES ? null : "use Redis 8.0 or later";
      case JSON -> remedy(FollowerProfile.ServerModule.JSON);
      case BLOOM, SKETCH -> remedy(FollowerProfile.ServerModule.BLOOM);
      case TIME_SERIES -> remedy(FollowerProfile.ServerModule.TIMESERIES);
      case SUGGESTIONS -> remedy(FollowerProfile.ServerModule.SEARCH);
    };
  }

  private @Nullable String remedy(FollowerProfile.ServerModule module) {
    return has(module)
        ? null
        : "load its module there and add --modules " + module.name().toLowerCase(Locale.ROOT);
  }

  /**
   * The sources of the function libraries in the value of the {@link CatalogKey}.
   *
   * @throws UncheckedIOException if the followers cannot load one, because they would then fail on
   *     a dump after they have dropped their keys
   */
  List<byte[]> libraries(byte[] catalog) {
    int from = Math.min(CatalogKey.HEADER, catalog.length);
    List<byte[]> sources =
        FunctionPayload.sources(catalog, from, catalog.length - from, Integer.MAX_VALUE);
    for (byte[] source : sources) {
      Script library = Script.library(source);
      wrote(library.needsServer());
      if (library.needsServer() && !profile.isPontoon() && !profile.server().isValkey()) {
        throw new UncheckedIOException(
            ArchiveException.refused(
                "the function library %s uses Valkey's global 'server', which %s lacks; write 'redis' instead, and load it with FUNCTION LOAD REPLACE"
                    .formatted(library.libraryName(), profile.server())));
      }
    }
    return sources;
  }

  /**
   * Whether a key may be sent. If not, it is counted as skipped.
   *
   * @throws UncheckedIOException if the followers lack its type, and keys may not be skipped
   */
  boolean admits(Keyspace keyspace, long entry) {
    String remedy = remedy(keyspace, entry);
    if (remedy == null) {
      return true;
    }
    if (profile.skipsUnsupported()) {
      skippedKeys++;
      return false;
    }
    byte[] name = ReplayedGroup.nameOf(keyspace, entry);
    Finding key = Finding.ofKey(name, "");
    throw new UncheckedIOException(
        ArchiveException.refused(
            String.format(
                Locale.ROOT,
                "the key %s in database %d has the type %s, which %s lacks; %s, delete the key, or"
                    + " leave such keys out with --skip-unsupported",
                key.quotedKey(),
                key.database(),
                DataTypes.of(keyspace, entry).name(),
                profile.server(),
                remedy)));
  }
}
