package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;

/** Numbers that a client watches, and then reads, to write them in a transaction. */
final class Watched {
  private final Asker client;
  private final List<String> keys;
  private final Long[] values;
  private boolean stands;
  private int connection;

  Watched(Asker client, List<String> keys) {
    this.client = client;
    this.keys = List.copyOf(keys);
    this.values = new Long[keys.size()];
  }

  static String[] words(String command, List<String> keys) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(keys);
    return words.toArray(String[]::new);
  }

  /** An absent key is 0. */
  static long number(Reply reply) {
    if (reply.isError()) {
      throw new BrokenPromise("no number", reply.text());
    }
    return reply.text() == null ? 0 : Long.parseLong(reply.text());
  }

  /** {@code WATCH} and {@code GET}. */
  List<Request> commands() {
    List<Request> commands = new ArrayList<>();
    Deed watch =
        new Deed() {
          @Override
          void done(List<Reply> replies) {
            stands = true;
            connection = client.connections();
          }
        };
    commands.addAll(watch.alone(words("WATCH", keys)));
    for (int i = 0; i < values.length; i++) {
      int at = i;
      Deed read =
          new Deed() {
            @Override
            void done(List<Reply> replies) {
              values[at] = number(replies.getFirst());
            }
          };
      commands.addAll(read.alone("GET", keys.get(i)));
    }
    return commands;
  }

  /** Whether all was answered, on the connection that the client still has. */
  boolean isWhole(Asker asks) {
    boolean read = stands && connection == asks.connections();
    for (Long value : values) {
      read &= value != null;
    }
    return read;
  }

  String key(int number) {
    return keys.get(number);
  }

  long value(int number) {
    return values[number];
  }
}
