package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.Demand;
import io.pontoon.tests.check.ExpiringKey;
import io.pontoon.tests.check.History;
import io.pontoon.tests.check.Linearizability;
import io.pontoon.tests.check.Operation;
import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.check.PipelineOrder;
import io.pontoon.tests.check.Verdict;
import io.pontoon.tests.check.level.Handover;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** What all clients asked and were told, and what is to be thought of it. */
final class Journal {
  /** Keys that begin so are lists. */
  static final String LIST = "list";

  /** Stands between the key of a hash and a field. */
  static final String FIELD = "#";

  private final SimWorld world;
  private final History history;
  private final List<Handover> handovers = new ArrayList<>();

  /** For how long each value of a key that expires was to live, nanoseconds. */
  private final Map<String, Long> lifetimes = new HashMap<>();

  private final Set<String> expiring = new HashSet<>();
  private long acknowledged;
  private long refused;
  private long unknown;

  Journal(SimWorld world) {
    this.world = world;
    this.history = History.ofOneThread(world::now);
  }

  long acknowledged() {
    return acknowledged;
  }

  long refused() {
    return refused;
  }

  long unknown() {
    return unknown;
  }

  /**
   * One command on one key, or on one field of a hash when the key names one, as in {@code h0#3}: a
   * field is a register like any other.
   */
  PendingCommand one(int client, String key, Action action, String argument) {
    if (key.startsWith(LIST)) {
      return onList(client, key, action, argument);
    }
    if (ElementWork.has(key)) {
      return onElement(client, key, action, argument);
    }
    int field = key.indexOf(FIELD);
    List<String> words = new ArrayList<>();
    words.add(field < 0 ? action.name() : "H" + action.name());
    words.addAll(List.of(key.split(FIELD)));
    if (argument != null) {
      words.add(argument);
    }
    boolean countsFields = field >= 0 && action == Action.SET;
    return new Recorded(
        client, List.of(new Part(key, action, argument)), words.toArray(String[]::new)) {
      @Override
      void answered(Reply reply) {
        calls.getFirst().answered(countsFields ? "OK" : reply.text());
      }
    };
  }

  private PendingCommand onElement(int client, String key, Action action, String value) {
    String[] command = ElementWork.words(key, action, value);
    return new Recorded(client, List.of(new Part(key, action, value)), command) {
      @Override
      void answered(Reply reply) {
        calls.getFirst().answered(ElementWork.answer(command[0], reply));
      }
    };
  }

  /** A list whose elements are equally long is a text that grows: {@code RPUSH} appends to it. */
  private PendingCommand onList(int client, String key, Action action, String element) {
    boolean reads = action == Action.GET;
    String[] words =
        reads ? new String[] {"LRANGE", key, "0", "-1"} : new String[] {"RPUSH", key, element};
    return new Recorded(client, List.of(new Part(key, action, element)), words) {
      @Override
      void answered(Reply reply) {
        if (reads) {
          String text = String.join("", reply.elements().stream().map(Reply::text).toList());
          calls.getFirst().answered(text.isEmpty() ? null : text);
        } else {
          int length = Integer.parseInt(reply.text()) * element.length();
          calls.getFirst().answered(Integer.toString(length));
        }
      }
    };
  }

  /** Sets a key that lives for so long; its value must be one of its own. */
  PendingCommand setExpiring(int client, String key, String value, long millis) {
    lifetimes.put(value, millis * 1_000_000);
    expiring.add(key);
    String[] words = {"SET", key, value, "PX", Long.toString(millis)};
    return new Recorded(client, List.of(new Part(key, Action.SET, value)), words) {
      @Override
      void answered(Reply reply) {
        calls.getFirst().answered(reply.text());
      }
    };
  }

  /** Several keys are read at once, though not at one instant. */
  PendingCommand readAll(int client, List<String> keys) {
    List<Part> parts = keys.stream().map(key -> new Part(key, Action.GET, null)).toList();
    return new Recorded(client, parts, words("MGET", keys)) {
      @Override
      void answered(Reply reply) {
        for (int i = 0; i < calls.size(); i++) {
          calls.get(i).answered(reply.elements().get(i).text());
        }
      }
    };
  }

  PendingCommand writeAll(int client, List<String> keys, List<String> values) {
    List<Part> parts = new ArrayList<>();
    String[] words = new String[1 + 2 * keys.size()];
    words[0] = "MSET";
    for (int i = 0; i < keys.size(); i++) {
      parts.add(new Part(keys.get(i), Action.SET, values.get(i)));
      words[1 + 2 * i] = keys.get(i);
      words[2 + 2 * i] = values.get(i);
    }
    return new Recorded(client, parts, words) {
      @Override
      void answered(Reply reply) {
        calls.forEach(call -> call.answered("OK"));
      }
    };
  }

  PendingCommand deleteAll(int client, List<String> keys) {
    List<Part> parts = keys.stream().map(key -> new Part(key, Action.DEL, null)).toList();
    return new Recorded(client, parts, words("DEL", keys)) {
      @Override
      void answered(Reply reply) {
        int deleted = Integer.parseInt(reply.text());
        for (KeyCall call : calls) {
          if (deleted == 0 || deleted == calls.size()) {
            call.answered(deleted == 0 ? "0" : "1");
          } else {
            call.unknown(); // which of them were there is not said
          }
        }
      }
    };
  }

  private static String[] words(String command, List<String> keys) {
    String[] words = new String[1 + keys.size()];
    words[0] = command;
    for (int i = 0; i < keys.size(); i++) {
      words[1 + i] = keys.get(i);
    }
    return words;
  }

  /** Whether this does nothing but look. */
  boolean reads(PendingCommand pendingCommand) {
    return pendingCommand instanceof Recorded recorded && recorded.onlyReads();
  }

  /** What the client demands of it, as it stands when it is sent. */
  void demands(PendingCommand pendingCommand, Supplier<Demand> demand) {
    if (pendingCommand instanceof Recorded recorded) {
      recorded.demand = demand;
    }
  }

  /** A position between what was before and what comes. */
  long mark() {
    return history.mark();
  }

  void handedOver(Handover handover) {
    handovers.add(handover);
  }

  private record Part(String key, Action action, String argument) {}

  /**
   * One key's part of a command. The history of a key ends when a leader names it for eviction: the
   * calls in flight get an unknown outcome, and later ones are not recorded.
   */
  private final class KeyCall {
    private final String key;
    private final History.Call call;

    KeyCall(int client, Part part, Demand demand) {
      int field = part.key.indexOf(FIELD);
      this.key = field < 0 ? part.key : part.key.substring(0, field);
      this.call =
          world.evictions().has(key)
              ? null
              : history.begin(client, part.key, part.action, part.argument, demand);
    }

    void answered(String answer) {
      if (world.evictions().has(key)) {
        unknown();
      } else {
        call.answered(answer);
      }
    }

    void refused(String error) {
      if (call != null) {
        call.refused(error);
      }
    }

    void unknown() {
      if (call != null) {
        call.unknown();
      }
    }
  }

  /** A command that is one or several operations of the history. */
  private abstract class Recorded extends PendingCommand {
    private final int client;
    private final List<Part> parts;
    private Supplier<Demand> demand = () -> Demand.STRONG;
    private Demand demanded;
    final List<KeyCall> calls = new ArrayList<>();

    Recorded(int client, List<Part> parts, String[] words) {
      super(words);
      this.client = client;
      this.parts = parts;
    }

    @Override
    public void sent() {
      demanded = demand.get();
      for (Part part : parts) {
        calls.add(new KeyCall(client, part, demanded));
      }
    }

    abstract void answered(Reply reply);

    private boolean onlyReads() {
      return parts.stream().allMatch(part -> part.action == Action.GET);
    }

    /** A read that demands something may be refused because that cannot be had. */
    private boolean mayFail(Reply reply) {
      return onlyReads() && !demanded.equals(Demand.STRONG) && !reply.text().startsWith("ERR");
    }

    @Override
    public void replied(Reply reply) {
      if (!reply.isError()) {
        acknowledged++;
        answered(reply);
        wasAnswered();
      } else if (reply.isIndeterminate()) {
        unknown++;
        calls.forEach(KeyCall::unknown);
      } else if (world.isRefusal(reply) || mayFail(reply)) {
        refused++;
        calls.forEach(call -> call.refused(reply.text()));
      } else {
        throw new SimFailure("unexpected error", this + " → " + reply);
      }
    }

    @Override
    public void lost() {
      unknown++;
      calls.forEach(KeyCall::unknown);
    }
  }

  /** Every key that was ever used. */
  Set<String> keys() {
    return history.levelledByKey().keySet();
  }

  /** Judges it all; the world must be at its end. */
  void check() {
    checkExpiring();
    history
        .byKey()
        .forEach((key, operations) -> {
          String wrong = PipelineOrder.find(operations);
          if (wrong != null) {
            throw new SimFailure("pipeline order", wrong);
          }
        });
    if (world.plan().levels()) {
      new LevelJudge(world, history, expiring, handovers).check();
      return;
    }
    for (Map.Entry<String, List<Operation>> key : history.byKey().entrySet()) {
      if (expiring.contains(key.getKey())) {
        continue;
      }
      switch (Linearizability.check(key.getValue())) {
        case Verdict.Right() -> {}
        case Verdict.Wrong wrong ->
            throw new SimFailure(
                wrong.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '), wrong.why());
        case Verdict.Undecided(String why) -> world.undecided(key.getKey() + ": " + why);
      }
    }
  }

  private void checkExpiring() {
    Map<String, List<Operation>> histories = history.byKey();
    ExpiringKey.Lives lives = world.nemesis().lives(lifetimes);
    for (String key : expiring) {
      String wrong = ExpiringKey.find(histories.get(key), lives);
      if (wrong != null) {
        throw new SimFailure("expiry", wrong);
      }
    }
  }
}
