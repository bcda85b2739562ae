package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.Across;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimRandom;
import io.pontoon.tests.sim.oracle.CallReplay.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Executes the operations of a round on the reference store, one after another. */
@NullMarked
final class Replay {
  /** The commands that read and delete one key of the round in one database. */
  private record Key(Call dump, Call digestInfo, Call lifetime, Call delete, boolean isEvicted) {}

  /**
   * The data at one point of a serial order.
   *
   * @param removals deletions of the keys that may expire or be evicted now
   */
  record State(long hash, List<Call> removals) {}

  /**
   * The errors that depend on {@code maxmemory-policy}, by command. A world may change the policy
   * at any time, so the reference store cannot predict them.
   */
  private static final Map<String, String> POLICY_ERRORS =
      Map.of(
          "object|idletime", "ERR An LFU maxmemory policy is selected",
          "object|freq", "ERR An LFU maxmemory policy is not selected");

  private final ReferenceStore store;
  private final CallReplay calls;
  private final List<Key> keys = new ArrayList<>();
  private final List<String> names;
  private String mismatch = "";

  /** {@code isEvicted} tells whether the cluster may have evicted a key of this name. */
  Replay(ReferenceStore store, RoundKeys round, Predicate<String> isEvicted) {
    this.store = store;
    this.names = round.names();
    this.calls = new CallReplay(store);
    for (int database : round.databases()) {
      for (String key : round.names()) {
        keys.add(
            new Key(
                Call.of(database, "dump", key),
                Call.of(database, "tdigest.info", key),
                Call.of(database, "pttl", key),
                Call.of(database, "del", key),
                isEvicted.test(key)));
      }
    }
  }

  /** Returns to the empty store with which each round begins. */
  void reset() {
    store.endWatches();
    keys.forEach(key -> store.run(key.delete));
    store.freePages();
  }

  /**
   * Returns a bit set of the round's key names that the operation uses or watches, in either
   * database.
   */
  long keysOf(Operation operation) {
    long bits = operation.watch == null ? 0 : keysOf(operation.watch);
    for (Call call : operation.calls) {
      bits |= keysOf(call);
    }
    return bits;
  }

  long keysOf(Call call) {
    long bits = call.row().isOfAllKeys() || call.row().across() == Across.PATTERNS ? -1 : 0;
    for (String key : call.keys()) {
      bits |= names.contains(key) ? 1L << names.indexOf(key) : -1;
    }
    return bits;
  }

  void remove(Call removal) {
    store.run(removal);
  }

  State state() {
    long hash = store.hashOfWatches();
    List<Call> removals = new ArrayList<>();
    for (Key key : keys) {
      long lifetime = Long.parseLong(store.execute(key.lifetime).text());
      hash = SimRandom.mix(hash + lifetime);
      if (lifetime != -2) {
        String dump = store.execute(key.dump).text();
        // A dump ends with its CRC64.
        for (int i = dump.length() - Long.BYTES; i < dump.length(); i++) {
          hash = SimRandom.mix(hash + dump.charAt(i));
        }
        hash = SimRandom.mix(hash + store.hashOfLinks(key.dump));
        if (dump.charAt(0) == ValueForm.MODULE_2) {
          // The dump of a t-digest does not show which observations are still unmerged.
          hash = SimRandom.mix(hash + store.execute(key.digestInfo).toString().hashCode());
        }
        if (key.isEvicted || Lifetimes.isShort(lifetime)) {
          removals.add(key.delete);
        }
      }
    }
    return new State(hash, removals);
  }

  /** Describes the last reply that did not match. */
  String mismatch() {
    return mismatch;
  }

  /** Executes an operation whose reply is unknown. */
  void execute(Operation operation) {
    store.seed(operation.number);
    operation.parts.forEach(this::execute);
  }

  /** Executes a blocking command, and returns whether it would wait. */
  boolean findsNothing(Operation operation) {
    store.seed(operation.number);
    return Replies.isNil(store.execute(operation.calls.getFirst()));
  }

  private void execute(Part part) {
    for (Call call : part.calls()) {
      if (!call.is("select")) {
        Reply reply = store.execute(call);
        if (reply.isError() && part.kind() == Part.Kind.STOPPING_SCRIPT) {
          return;
        }
      }
    }
  }

  /** Executes a script up to its first error, and returns whether that is the observed one. */
  private boolean stopsWith(Part script, Reply observed) {
    for (Call call : script.calls()) {
      if (call.is("select")) {
        continue;
      }
      Reply reply = store.execute(call);
      String policyError = POLICY_ERRORS.get(call.row().name());
      if (policyError != null) {
        if (!Replies.isNil(reply) && observed.text().startsWith(policyError)) {
          return true;
        }
      } else if (reply.isError()) {
        return observed.text().startsWith(reply.text()) || differs("the script ends with " + reply);
      }
    }
    return differs("the script does not fail with that error");
  }

  /** Executes an operation, and returns whether the cluster's reply matches. */
  boolean matches(Operation operation) {
    Reply observed = Objects.requireNonNull(operation.reply);
    Operation watch = operation.watch;
    store.seed(operation.number);
    if (operation.is("watch")) {
      store.watch(operation.number, operation.calls.getFirst().storedKeys());
      return true;
    } else if (watch != null && operation.isAborted()) {
      return !store.endWatch(watch.number) || differs("no watched key has changed");
    } else if (watch != null && !store.endWatch(watch.number)) {
      return differs("a watched key has changed");
    } else if (!operation.isTransaction) {
      return matches(operation.parts.getFirst(), operation.context(), observed);
    } else if (!hasElements(observed, operation.parts.size())) {
      return differs("EXEC returns a reply for each command");
    }
    for (int i = 0; i < operation.parts.size(); i++) {
      if (!matches(operation.parts.get(i), operation.context(), observed.elements().get(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(Part part, Context context, Reply observed) {
    if (observed.isOutOfMemory()) {
      return true; // the oracle has already checked that maxmemory was set
    } else if (part.kind() == Part.Kind.COMMAND) {
      return matches(part.calls().getFirst(), context, observed);
    } else if (part.kind() == Part.Kind.STOPPING_SCRIPT && observed.isError()) {
      return stopsWith(part, observed);
    } else if (!hasElements(observed, part.calls().size())) {
      return differs("the script returns a reply for each call");
    }
    for (int i = 0; i < part.calls().size(); i++) {
      Reply reply = observed.elements().get(i);
      if (!reply.isOutOfMemory() && !matches(part.calls().get(i), Context.SCRIPT, reply)) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(Call call, Context context, Reply observed) {
    return calls.matches(call, context, observed) || differs(calls.mismatch());
  }

  private static boolean hasElements(Reply reply, int count) {
    return reply.elements() != null && reply.elements().size() == count;
  }

  private boolean differs(String how) {
    mismatch = how;
    return false;
  }
}
