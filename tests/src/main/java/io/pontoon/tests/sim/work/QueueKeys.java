package io.pontoon.tests.sim.work;

import io.pontoon.tests.sim.base.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that queue workers use. For each data type, some keys share a slot and the others are in
 * separate slots.
 */
@NullMarked
final class QueueKeys {
  static final List<String> LISTS = List.of("{work}a", "{work}b", "work-c", "work-d");

  /** Lists to which elements are moved. Producers push to them and workers pop from them, too. */
  static final List<String> DESTINATIONS = List.of("{work}done", "work-done");

  static final List<String> SORTED_SETS = List.of("{work}y", "{work}z", "work-x");
  static final List<String> STREAMS = List.of("{work}s", "{work}t", "work-u");

  static final List<String> ALL =
      Stream.of(LISTS, DESTINATIONS, SORTED_SETS, STREAMS).flatMap(List::stream).toList();

  /** The name prefix of every element. */
  static final String ELEMENT = "job";

  private QueueKeys() {}

  /** The name under which the checker knows the pending entries of a stream. */
  static String pending(String stream) {
    return stream + " (pending)";
  }

  /** All strings of a reply, in their order. */
  static Stream<String> strings(Reply reply) {
    return reply.elements() == null
        ? Stream.ofNullable(reply.text())
        : reply.elements().stream().flatMap(QueueKeys::strings);
  }

  static List<String> elements(Reply reply) {
    return strings(reply).filter(text -> text.startsWith(ELEMENT)).toList();
  }
}
