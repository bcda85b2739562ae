package io.pontoon.tests.sim.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.Trait;
import io.pontoon.common.script.Script;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/** Wraps commands in scripts and function calls that return all their replies. */
@NullMarked
final class Scripts {
  /**
   * A script that executes commands. Its arguments are "call" or "pcall", and then each command
   * preceded by its number of words.
   */
  private static final String INTERPRETER =
      "local out, at = {}, 2 while at <= #ARGV do local last = at + tonumber(ARGV[at])"
          + " out[#out + 1] = redis[ARGV[1]](unpack(ARGV, at + 1, last)) at = last + 1 end"
          + " return out";

  static final String LIBRARY =
      "#!lua name=oracle\nlocal function run(KEYS, ARGV) "
          + INTERPRETER
          + " end redis.register_function('run', run) redis.register_function{"
          + "function_name='run_ro', callback=run, flags={'no-writes'}}";

  private static final String SHA1 = Script.sha1(INTERPRETER.getBytes(ISO_8859_1));

  private final SimRandom random;
  private boolean hasLibrary;

  Scripts(SimRandom random) {
    this.random = random;
  }

  boolean hasLibrary() {
    return hasLibrary;
  }

  void libraryLoaded() {
    hasLibrary = true;
  }

  /**
   * Returns a script or function call that executes {@code calls}.
   *
   * @param isQueued whether the script is queued in a transaction. EVALSHA is then avoided, because
   *     the oracle does not expect NOSCRIPT for one part of a transaction
   * @param declaringShare the probability of a script whose source proves that it uses only its
   *     declared keys. A router can batch such a script with its neighbours in the pipeline
   */
  Part wrap(List<Call> calls, boolean isQueued, double declaringShare) {
    // A script with SPOP must not stop at an error. The oracle needs the script's reply to learn
    // which members SPOP has picked.
    boolean stops = random.chance(0.3) && calls.stream().noneMatch(call -> call.is("spop"));
    Part.Kind kind = stops ? Part.Kind.STOPPING_SCRIPT : Part.Kind.SCRIPT;
    String function = stops ? "call" : "pcall";
    boolean writes =
        calls.stream()
            .anyMatch(call -> call.row().isWrite() || call.row().has(Trait.PAUSED_AS_WRITE));
    String suffix = !writes && random.chance(0.5) ? "_ro" : "";
    if (random.chance(declaringShare)) {
      return new Part(kind, calls, declaring(calls, "eval" + suffix, function));
    }
    List<String> words = new ArrayList<>();
    if (hasLibrary && random.chance(0.4)) {
      words.addAll(List.of("fcall" + suffix, "run" + suffix));
    } else if (!isQueued && random.chance(0.3)) {
      words.addAll(List.of("evalsha" + suffix, SHA1));
    } else {
      words.addAll(List.of("eval" + suffix, INTERPRETER));
    }
    List<String> keys = calls.stream().flatMap(call -> call.keys().stream()).distinct().toList();
    int declared = Math.min(keys.size(), random.pick(List.of(0, 1, 1, keys.size())));
    words.add(Integer.toString(declared));
    words.addAll(keys.subList(0, declared));
    words.add(function);
    for (Call call : calls) {
      words.add(Integer.toString(call.words().size()));
      words.addAll(call.words());
    }
    return new Part(kind, calls, words);
  }

  /** A script from whose source the router can prove that it uses only its declared keys. */
  private static List<String> declaring(List<Call> calls, String command, String function) {
    List<String> keys = new ArrayList<>();
    List<String> arguments = new ArrayList<>();
    StringJoiner source = new StringJoiner(",", "return {", "}");
    for (Call call : calls) {
      StringJoiner line = new StringJoiner(",", "redis." + function + "(", ")");
      line.add("'" + call.words().getFirst() + "'");
      List<Integer> positions = call.keyPositions();
      for (int i = 1; i < call.words().size(); i++) {
        boolean isKey = positions.contains(i);
        List<String> to = isKey ? keys : arguments;
        to.add(call.words().get(i));
        line.add((isKey ? "KEYS[" : "ARGV[") + to.size() + "]");
      }
      source.add(line.toString());
    }
    List<String> words = new ArrayList<>(List.of(command, source.toString(), "" + keys.size()));
    words.addAll(keys);
    words.addAll(arguments);
    return words;
  }
}
