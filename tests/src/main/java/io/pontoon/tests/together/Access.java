package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One read or write of a pipelining client. The checker knows only lists that grow, so a string is
 * a list of elements of a fixed width, and a queue item or a message is a list of its own, which is
 * read by receiving it.
 *
 * @param element what is written, unique in the history; empty for a read
 * @param millis the TTL that a {@link Verb#LEASE} gives its key; 0 for other verbs
 */
@NullMarked
record Access(Verb verb, String key, String element, int millis) {
  static final int ELEMENT_WIDTH = 7;

  /** The kinds of access, each with its command. */
  enum Verb {
    RPUSH("RPUSH"),
    LRANGE("LRANGE"),
    APPEND("APPEND"),
    /** Writes a key that is written only once. */
    SET("SET"),
    GET("GET"),
    /** Writes a key that is written only once and expires soon. */
    LEASE("PSETEX"),
    GET_LEASE("GET"),
    ENQUEUE("RPUSH"),
    PUBLISH("PUBLISH");

    final String command;

    Verb(String command) {
      this.command = command;
    }
  }

  Access(Verb verb, String key, String element) {
    this(verb, key, element, 0);
  }

  boolean writes() {
    return !element.isEmpty();
  }

  /** Whether this access writes a key that can be read back. */
  boolean stores() {
    return verb == Verb.RPUSH || verb == Verb.APPEND || verb == Verb.SET || verb == Verb.LEASE;
  }

  /** Returns the read that shows the element that this access {@link #stores}. */
  Access readBack() {
    Verb read = verb == Verb.LEASE ? Verb.GET_LEASE : Verb.GET;
    return new Access(verb == Verb.RPUSH ? Verb.LRANGE : read, key, "");
  }

  String command() {
    return key.equals(Channel.SHARD.key()) ? "SPUBLISH" : verb.command;
  }

  List<String> words() {
    if (verb == Verb.LEASE) {
      return List.of(verb.command, key, Integer.toString(millis), element);
    }
    if (writes()) {
      return List.of(command(), key, element);
    }
    return verb == Verb.LRANGE ? List.of(verb.command, key, "0", "-1") : List.of(verb.command, key);
  }

  /** The history step for a client that receives this queue item or message. */
  static Step received(String key, String element) {
    return new Read(key + "/" + element, List.of(delivery(element)));
  }

  /** The history step for this access if it got no reply. */
  Step unanswered() {
    return writes() ? appended(0) : new Read(key, null);
  }

  Step answered(Reply reply) {
    if (reply.isError() && verb != Verb.PUBLISH) {
      throw new BrokenPromise("half a transaction", words() + " was answered by " + reply);
    }
    return switch (verb) {
      case RPUSH -> appended((int) reply.number());
      case APPEND -> appended((int) reply.number() / ELEMENT_WIDTH);
      case SET, LEASE, ENQUEUE, PUBLISH -> appended(1);
      case LRANGE -> new Read(key, reply.texts());
      case GET, GET_LEASE -> new Read(key, reply.isNil() ? List.of() : elements(reply.text()));
    };
  }

  private Step appended(int place) {
    return stores()
        ? new Append(key, element, place)
        : new Append(key + "/" + element, delivery(element), place);
  }

  /**
   * The name under which a queue item's delivery is recorded. It differs from the element, because
   * a move also appends the element to a list and the checker needs unique names.
   */
  private static String delivery(String element) {
    return "item " + element;
  }

  private static List<String> elements(String value) {
    List<String> elements = new ArrayList<>();
    for (int at = 0; at < value.length(); at += ELEMENT_WIDTH) {
      elements.add(value.substring(at, Math.min(value.length(), at + ELEMENT_WIDTH)));
    }
    return elements;
  }
}
