package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** One command, or some in a transaction, and what becomes of them: all or nothing. */
abstract class Deed {
  /** The first words of errors that promise that nothing was done, for a reason that passes. */
  private static final Set<String> REFUSALS =
      Set.of("CLUSTERDOWN", "BUSY", "OOM", "MISCONF", "TRYAGAIN", "EXECABORT");

  /** Just before it is sent. */
  void begins() {}

  /** All was carried out. */
  abstract void done(List<Reply> replies);

  /** An error promised that nothing was done, or a watched key had changed. */
  void refused() {}

  /** The same, with the error. */
  void refused(Reply error) {
    refused();
  }

  /** Whether the client may have watched a key. */
  boolean mayBeWatched() {
    return false;
  }

  /** Nobody knows whether it was carried out, or will be. */
  void unknown() {}

  /** This command as it is. */
  final List<Request> alone(String... command) {
    return List.of(
        new Part(command) {
          @Override
          public void sent() {
            begins();
          }

          @Override
          public void replied(Reply reply) {
            ended(reply, List.of(reply));
          }
        });
  }

  /** These commands between {@code MULTI} and {@code EXEC}. */
  final List<Request> transaction(List<String[]> commands) {
    List<Request> parts = new ArrayList<>();
    parts.add(
        new Heard("OK", "MULTI") {
          @Override
          public void sent() {
            begins();
          }
        });
    for (String[] command : commands) {
      parts.add(new Heard("QUEUED", command));
    }
    parts.add(
        new Part("EXEC") {
          @Override
          public void replied(Reply reply) {
            executed(reply, commands);
          }
        });
    return parts;
  }

  /**
   * These commands as a script that returns their replies. It declares all of their first keys, or
   * only some, and now and then is so long that groups keep its source.
   */
  final List<Request> script(Asker client, List<String[]> commands) {
    StringBuilder source = new StringBuilder("local r = {}");
    List<String> keys = new ArrayList<>();
    List<String> argv = new ArrayList<>();
    boolean declaresAll = client.percent(50);
    for (String[] command : commands) {
      source.append(" r[#r + 1] = redis.call('").append(command[0]).append("'");
      for (int i = 1; i < command.length; i++) {
        boolean declared = i == 1 && (declaresAll || client.percent(50));
        (declared ? keys : argv).add(command[i]);
        source.append(declared ? ", KEYS[" + keys.size() : ", ARGV[" + argv.size()).append(']');
      }
      source.append(')');
    }
    source.append(" return r").append(" ".repeat(client.percent(5) ? 4200 : 0));
    List<String> words = new ArrayList<>(List.of("EVAL", source.toString(), "" + keys.size()));
    words.addAll(keys);
    words.addAll(argv);
    return List.of(
        new Part(words.toArray(String[]::new)) {
          @Override
          public void sent() {
            begins();
          }

          @Override
          public void replied(Reply reply) {
            executed(reply, commands);
          }
        });
  }

  private void executed(Reply reply, List<String[]> commands) {
    if (reply.isError()) {
      ended(reply, null);
    } else if (reply.parts() == null || reply.parts().isEmpty()) {
      if (!mayBeWatched()) {
        throw new BrokenPromise("a transaction refused", "EXEC says nil, and nothing was watched");
      }
      refused();
    } else if (reply.parts().size() != commands.size()) {
      throw new BrokenPromise("half a transaction", commands.size() + " commands got " + reply);
    } else {
      done(reply.parts());
    }
  }

  /** As in Redis, {@code maxmemory} stops a script at its first write, also in a transaction. */
  static boolean stopsScript(Reply reply) {
    return reply.isError() && reply.text().startsWith("OOM") && reply.text().contains(" script: ");
  }

  /** Whether the keys may be such that this error is right. */
  boolean explains(Reply error) {
    return false;
  }

  private void ended(Reply reply, List<Reply> replies) {
    if (reply.isError() && reply.text().startsWith("INDETERMINATE")) {
      unknown();
    } else if (reply.isError()) {
      expect(reply);
      refused(reply);
    } else {
      done(replies);
    }
  }

  /** No client should see another error than these: {@code CROSSSLOT}, for example. */
  private void expect(Reply error) {
    if (!REFUSALS.contains(error.text().split(" ", 2)[0]) && !explains(error)) {
      throw new BrokenPromise("an error for no reason", error.text());
    }
  }

  /** What says how it ended. */
  private abstract class Part extends Request {
    Part(String... words) {
      super(words);
    }

    @Override
    public void sent() {
      // it has begun before
    }

    @Override
    public void lost() {
      unknown();
    }
  }

  /** What comes before that. */
  private class Heard extends Request {
    private final String expected;

    Heard(String expected, String... words) {
      super(words);
      this.expected = expected;
    }

    @Override
    public void sent() {
      // it has begun before
    }

    @Override
    public void replied(Reply reply) {
      if (reply.isError()) {
        expect(reply);
      } else if (!expected.equals(reply.text())) {
        throw new BrokenPromise("no transaction", this + " was answered by " + reply);
      }
    }

    @Override
    public void lost() {
      // the end is lost, too
    }
  }
}
