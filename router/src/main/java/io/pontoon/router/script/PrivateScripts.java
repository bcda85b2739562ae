package io.pontoon.router.script;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptCache;
import io.pontoon.common.script.ScriptException;
import io.pontoon.router.transaction.TransactionLoop;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of private keyspaces. Each keyspace has its sources in a hash that no client can
 * name, so they count against its memory quota and evict no other user's scripts. A loop uses its
 * cached copy of a script for a limited time (a lease), and SCRIPT FLUSH replies when all leases
 * have ended. The leases of the scripts that were called last are renewed in the background.
 */
@NullMarked
final class PrivateScripts {
  private static final long LEASE_NANOS = 400_000_000;
  private static final long CACHE_BYTES = 16 << 20;
  private static final int LEASES_MAX = 20_000;

  /** The most scripts whose leases are renewed in the background; each costs a read. */
  private static final int KEPT_MAX = 64;

  /** Renewals at this interval leave no gap up to a round trip of 250 ms. */
  private static final long RENEWAL_NANOS = 150_000_000;

  /** A group that does not reply gets no more renewals than these. */
  private static final int RENEWALS_IN_FLIGHT_MAX = 4 * KEPT_MAX;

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
  private final HiddenKeys store;
  private final ScriptCache compiled = new ScriptCache(CACHE_BYTES);
  private final Cache<Name, Long> leaseEnds =
      Caffeine.newBuilder().maximumSize(LEASES_MAX).executor(Runnable::run).build();

  /** When each script was last used under a lease, the least recently used first. */
  private final LinkedHashMap<Name, Long> kept = new LinkedHashMap<>(16, 0.75f, true);

  private boolean isRenewalScheduled;
  private int renewalsInFlight;

  PrivateScripts(TransactionLoop loop, HiddenKeys store) {
    this.loop = loop;
    this.store = store;
  }

  /** The script if it is cached; otherwise null. */
  @Nullable Script cached(ScriptOwner owner, String sha1) {
    Name name = new Name(owner.keyspace(), sha1);
    Long end = leaseEnds.getIfPresent(name);
    if (end == null || end - loop.clockNow() <= 0) {
      return null;
    }
    keep(name);
    return compiled.get(sha1);
  }

  private void keep(Name name) {
    kept.put(name, loop.now());
    if (kept.size() > KEPT_MAX) {
      kept.pollFirstEntry();
    }
    scheduleRenewal();
  }

  private void scheduleRenewal() {
    if (!isRenewalScheduled && !kept.isEmpty()) {
      isRenewalScheduled = true;
      loop.later(RENEWAL_NANOS, this::renewAll);
    }
  }

  private void renewAll() {
    isRenewalScheduled = false;
    kept.values().removeIf(usedAt -> loop.now() - usedAt > CatalogLease.KEPT_NANOS);
    if (renewalsInFlight < RENEWALS_IN_FLIGHT_MAX) {
      List.copyOf(kept.keySet()).forEach(this::renew);
    }
    scheduleRenewal();
  }

  private void renew(Name name) {
    long asked = loop.now();
    renewalsInFlight++;
    store.call(
        "hexists",
        List.of(key(name.keyspace()), bytes(name.sha1())),
        exists -> {
          renewalsInFlight--;
          if (ReplyScan.number(exists, 0) == 1) {
            leaseEnds.put(name, asked + LEASE_NANOS);
          } else {
            kept.remove(name);
          }
        },
        _ -> renewalsInFlight--);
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
        List.of(key(owner.keyspace()), bytes(sha1)),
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
          "hset",
          List.of(key(owner.keyspace()), bytes(script.sha1()), source),
          reply -> done.run(),
          failed);
    } else {
      evaluated(owner, script, source, done);
    }
  }

  private void evaluated(ScriptOwner owner, Script script, byte[] source, Runnable done) {
    List<byte[]> args =
        List.of(
            key(owner.keyspace()),
            bytes("FNX"),
            bytes("EX"),
            bytes(EVALUATED_SECONDS),
            bytes("FIELDS"),
            bytes("1"),
            bytes(script.sha1()),
            source);
    int group = loop.clusterClient().table().groupOf(key(owner.keyspace()));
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
    store.call(
        "del",
        List.of(key(owner.keyspace())),
        reply -> loop.later(LEASE_NANOS * 5 / 4, then),
        failed);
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
    Name name = new Name(owner.keyspace(), script.sha1());
    leaseEnds.put(name, from + LEASE_NANOS);
    keep(name);
    return script;
  }

  private static byte[] key(String keyspace) {
    return Database.named(
        Database.SESSIONS, bytes(PrefixRules.PRIVATE_KEYSPACE + keyspace + ":scripts"));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }
}
