package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.together.Access.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One command on the wire, and the accesses that it makes.
 *
 * @param summary the command in a report, where a script's source would be too long
 * @param repliesEach whether its reply is an array with one element for each access
 */
@NullMarked
record Call(List<String> words, String summary, List<Access> accesses, boolean repliesEach) {
  static Call plain(Access access) {
    return of(access.words(), List.of(access), false);
  }

  /** A command whose reply and effect the history leaves out. */
  static Call unchecked(String... words) {
    return of(List.of(words), List.of(), false);
  }

  static Call mget(List<Access> reads) {
    List<String> words = new ArrayList<>(List.of("MGET"));
    reads.forEach(read -> words.add(read.key()));
    return of(words, reads, true);
  }

  static Call mset(List<Access> writes) {
    List<String> words = new ArrayList<>(List.of("MSET"));
    writes.forEach(write -> words.addAll(List.of(write.key(), write.element())));
    return of(words, writes, false);
  }

  /** A sort of {@link Pipelines#DIGITS} that gets these strings through patterns. */
  static Call sort(String name, String index, List<String> patterns) {
    List<String> words = new ArrayList<>(List.of(name, index));
    patterns.forEach(pattern -> words.addAll(List.of("GET", pattern)));
    List<Access> reads = new ArrayList<>();
    for (String digit : Pipelines.DIGITS) {
      patterns.forEach(pattern -> reads.add(new Access(Verb.GET, pattern.replace("*", digit), "")));
    }
    return of(words, reads, true);
  }

  private static Call of(List<String> words, List<Access> accesses, boolean repliesEach) {
    return new Call(words, String.join(" ", words), accesses, repliesEach);
  }

  boolean isScript() {
    return words.getFirst().startsWith("EVAL");
  }

  String[] command() {
    return words.toArray(String[]::new);
  }

  /** One reply for each access. */
  List<Reply> split(Reply reply) {
    if (!repliesEach || reply.isError()) {
      return Collections.nCopies(accesses.size(), reply);
    }
    if (reply.parts() == null || reply.parts().size() != accesses.size()) {
      throw new BrokenPromise("a wrong reply", summary + " was answered by " + reply);
    }
    return reply.parts();
  }
}
