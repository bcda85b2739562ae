package io.pontoon.router.script;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptCache;
import io.pontoon.common.script.ScriptException;
import io.pontoon.router.transaction.TransactionLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of private keyspaces. Each keyspace has its sources in a hash that no client can
 * name, so they count against its memory quota and evict no other user's scripts. A loop uses its
 * cached copy of a script for a limited time (a lease), and SCRIPT FLUSH replies when all leases
 * have ended.
 */
@NullMarked
final class PrivateScripts {
  /** Sends a command to the group of its first argument, and passes on a bulk string's content. */
  interface Store {
    void call(String command, List<byte[]> args, Consumer<byte[]> then, Consumer<String> failed);
  }

  private static final long LEASE_NANOS = 400_000_000;
  private static final long CACHE_BYTES = 16 << 20;
  private static final int LEASES_MAX = 20_000;

  /**
   * The TTL of a script that was sent only with EVAL. It is limited because applications may
   * generate scripts.
   */
  private static final String EVALUATED_SECONDS = "3600";

  /**
   * SCRIPT LOAD of a script with up to this many bytes succeeds even if a full keyspace cannot
   * store it, so that clients can start up.
   */
  private static final int UNSTORED_MAX = 64 << 10;

  private record Name(String keyspace, String sha1) {}

  private final TransactionLoop loop;
  private final Store store;
  private final ScriptCache compiled = new ScriptCache(CACHE_BYTES);
  private final Cache<Name, Long> leaseEnds =
      Caffeine.newBuilder().maximumSize(LEASES_MAX).executor(Runnable::run).build();

  PrivateScripts(TransactionLoop loop, Store store) {
    this.loop = loop;
    this.store = store;
  }

  /** The script if it is cached; otherwise null. */
  @Nullable Script cached(ScriptOwner owner, String sha1) {
    Long end = leaseEnds.getIfPresent(new Name(owner.keyspace(), sha1));
    return end != null && end - loop.now() > 0 ? compiled.get(sha1) : null;
  }

  /** Looks up a script. Passes on null if there is no such script or its group does not reply. */
  void find(ScriptOwner owner, String name, Consumer<@Nullable Script> then) {
    String sha1 = name.toLowerCase(Locale.ROOT);
    Script known = cached(owner, sha1);
    if (known != null) {
      then.accept(known);
      return;
    }
    long asked = loop.now();
    store.call(
        "hget",
        List.of(key(owner), bytes(sha1)),
        source -> {
          Script script = Script.sha1(source).equals(sha1) ? compile(source, error -> {}) : null;
          then.accept(script == null ? null : lease(owner, script, asked));
        },
        error -> then.accept(null));
  }

  /**
   * Compiles and stores a script. For EVAL, as opposed to SCRIPT LOAD, a failure to store it is
   * ignored.
   */
  void add(
      ScriptOwner owner,
      byte[] source,
      boolean isLoad,
      Consumer<Script> then,
      Consumer<String> failed) {
    Script script = compile(source, failed);
    if (script == null) {
      return;
    }
    if (!isLoad && cached(owner, script.sha1()) != null) {
      then.accept(script);
      return;
    }
    long asked = loop.now();
    Runnable done = () -> then.accept(lease(owner, script, asked));
    String refusal = owner.quota().keep(source.length);
    if (refusal != null) {
      if (isLoad && source.length > UNSTORED_MAX) {
        failed.accept(refusal);
      } else {
        done.run();
      }
    } else if (isLoad) {
      store.call(
          "hset", List.of(key(owner), bytes(script.sha1()), source), reply -> done.run(), failed);
    } else {
      evaluated(owner, script, source, done);
    }
  }

  private void evaluated(ScriptOwner owner, Script script, byte[] source, Runnable done) {
    List<byte[]> args =
        List.of(
            key(owner),
            bytes("FNX"),
            bytes("EX"),
            bytes(EVALUATED_SECONDS),
            bytes("FIELDS"),
            bytes("1"),
            bytes(script.sha1()),
            source);
    int group = loop.clusterClient().table().groupOf(key(owner));
    boolean awaits = loop.clusterClient().leader(group) != 0;
    Runnable stored = awaits ? done : () -> {};
    store.call("hsetex", args, reply -> stored.run(), error -> stored.run());
    if (!awaits) {
      done.run();
    }
  }

  /**
   * Executes SCRIPT FLUSH: deletes the scripts, and waits until the leases of all loops have ended.
   * The wait is a quarter longer than a lease, to allow for clocks that run at different rates.
   */
  void flush(ScriptOwner owner, Runnable then, Consumer<String> failed) {
    store.call("del", List.of(key(owner)), reply -> loop.later(LEASE_NANOS * 5 / 4, then), failed);
  }

  private @Nullable Script compile(byte[] source, Consumer<String> failed) {
    try {
      Script known = compiled.get(Script.sha1(source));
      return known != null ? known : compiled.add(Script.compile(source));
    } catch (ScriptException wrong) {
      failed.accept(String.valueOf(wrong.getMessage()));
      return null;
    }
  }

  private Script lease(ScriptOwner owner, Script script, long from) {
    leaseEnds.put(new Name(owner.keyspace(), script.sha1()), from + LEASE_NANOS);
    return script;
  }

  private static byte[] key(ScriptOwner owner) {
    return Database.named(
        Database.SESSIONS, bytes(PrefixRules.PRIVATE_KEYSPACE + owner.keyspace() + ":scripts"));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
