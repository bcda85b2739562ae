package io.pontoon.tests.sim.search;

import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A sequence of commands on names that nobody else uses, so each reply follows from the commands
 * before it, whatever the faults are. In a line, NAME is replaced by the episode's name.
 */
@NullMarked
final class Episode {
  enum Verdict {
    RIGHT,
    WRONG,
    /** The command is sent again after a pause. */
    NOT_YET,
    /** The episode is abandoned, because nothing more can be checked. */
    GIVE_UP
  }

  /**
   * One command of the episode. {@code expected} describes the correct reply in failure messages.
   */
  record Step(Supplier<List<String>> words, String expected, Function<Reply, Verdict> judge) {}

  static final String OK = "+OK";

  final String name;
  final ArrayDeque<Step> steps = new ArrayDeque<>();
  private final List<String> keys = new ArrayList<>();

  Episode(String name) {
    this.name = name;
  }

  /** Returns the name of a new key, which {@link #cleanUp} deletes. */
  String key(String suffix) {
    keys.add(name + suffix);
    return keys.getLast();
  }

  List<String> words(String line) {
    return List.of(named(line).split(" ", -1));
  }

  private String named(String text) {
    return text.replaceAll("\\bNAME", name);
  }

  /** Adds a command whose reply must have this text. */
  void expect(String line, String reply) {
    expect(words(line), named(reply));
  }

  void expect(List<String> words, String reply) {
    expect(() -> words, reply, observed -> observed.toString().equals(reply));
  }

  void expect(String line, String expected, Predicate<Reply> isRight) {
    expect(() -> words(line), expected, isRight);
  }

  void expect(Supplier<List<String>> words, String expected, Predicate<Reply> isRight) {
    steps.add(
        new Step(words, expected, reply -> isRight.test(reply) ? Verdict.RIGHT : Verdict.WRONG));
  }

  /** Adds a command that is repeated until it gets a verdict other than {@code NOT_YET}. */
  void poll(String line, String expected, Function<Reply, Verdict> judge) {
    steps.add(new Step(() -> words(line), expected, judge));
  }

  /** Replaces the remaining steps by those that remove the episode's index and keys. */
  void cleanUp() {
    steps.clear();
    expect("FT._DROPINDEXIFX NAME", OK);
    expect("DEL " + String.join(" ", keys), "a count", reply -> reply.kind() == ':');
  }

  /** The texts of an array's elements. */
  static List<String> texts(Reply array) {
    return array.elements() == null
        ? List.of()
        : array.elements().stream().map(Reply::text).toList();
  }
}
