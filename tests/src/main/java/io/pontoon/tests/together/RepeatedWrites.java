package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Clients that number their writes, and send each until it is answered: after an error that passes,
 * and after a lost connection on the next one, wherever that leads. Each has keys of its own, so it
 * knows every reply beforehand. No write is done twice, none is lost, and none is answered but by
 * its first reply.
 */
final class RepeatedWrites implements SharedTask {
  private static final Set<String> REFUSALS =
      Set.of(
          "CLUSTERDOWN",
          "BUSY",
          "OOM",
          "MISCONF",
          "TRYAGAIN",
          "EXECABORT",
          "INDETERMINATE",
          "NOSESSION");

  private static final int TOGETHER_MAX = 6;

  private final Spread spread;

  /** By client. */
  private final Map<Integer, Writer> writers = new TreeMap<>();

  private final List<Writer> all = new ArrayList<>();

  RepeatedWrites(Spread spread) {
    this.spread = spread;
  }

  @Override
  public List<Request> next(Asker client) {
    Writer writer = writers.get(client.number());
    if (writer == null || writer.forgotten) {
      writer = new Writer("writer" + client.number() + "-" + all.size());
      writers.put(client.number(), writer);
      all.add(writer);
    }
    return writer.next(client);
  }

  @Override
  public List<String[]> last() {
    return all.stream().flatMap(writer -> writer.last().stream()).toList();
  }

  @Override
  public void judge(List<Reply> ends) {
    int from = 0;
    for (Writer writer : all) {
      int to = from + writer.last().size();
      writer.judge(ends.subList(from, to));
      from = to;
    }
  }

  private static String text(Reply reply) {
    return reply.parts() == null
        ? String.valueOf(reply.text())
        : reply.parts().stream().map(RepeatedWrites::text).toList().toString();
  }

  private static boolean isRefusal(Reply reply) {
    return reply.isError() && REFUSALS.contains(reply.text().split(" ", 2)[0]);
  }

  /** One write: a command, or several in a transaction. */
  private static final class Write {
    private final List<String[]> commands;

    /** Null when others sent with it may be carried out before. */
    private final String expected;

    private boolean done;

    /**
     * Of an answer that nobody knows what became of it; null when there was none, or it was asked.
     */
    private String token;

    /** What that question was answered: "executed" or "never"; null when it is not known. */
    private String outcome;

    Write(String expected, String[]... commands) {
      this.expected = expected;
      this.commands = List.of(commands);
    }

    void replied(Reply reply) {
      if (isRefusal(reply)) {
        String[] error = reply.text().split(" ", 3);
        token = error[0].equals("INDETERMINATE") ? error[1] : null;
        return;
      }
      if (reply.isError() || expected != null && !expected.equals(text(reply))) {
        String seen = reply.isError() ? reply.text() : text(reply);
        throw new BrokenPromise(
            "a write not once", this + " was answered " + seen + " and not " + expected);
      }
      done = true;
    }

    /** It said what became of the write, and the reply to it if that is known. */
    void asked(Reply reply) {
      String said = reply.isError() ? "" : reply.parts().getFirst().text();
      outcome = said.equals("never") ? said : null;
      if (!reply.isError() && reply.parts().size() > 1) {
        Reply first = reply.parts().get(1);
        outcome = first.isError() ? null : said; // an error may have been one of the moment
        if (!first.isError() && expected != null && !expected.equals(text(first))) {
          throw new BrokenPromise(
              "a wrong outcome", this + " was answered " + text(first) + " and not " + expected);
        }
      }
    }

    /** {@code last}: the number of the last write that was carried out. */
    void check(long number, long last, boolean isLast) {
      if ("executed".equals(outcome) && last < number
          || "never".equals(outcome) && isLast && last >= number) {
        throw new BrokenPromise(
            "a wrong outcome", this + " is " + number + ", " + outcome + ", and the last " + last);
      }
      outcome = null;
    }

    @Override
    public String toString() {
      return commands.stream().map(command -> String.join(" ", command)).toList().toString();
    }
  }

  /** One client, its keys, and what must be in them. */
  private final class Writer {
    private final String name;
    private final String count;
    private final String belt;
    private final String queue;
    private final String heap;

    /** The connection that has the session; 0 for none. */
    private int connection;

    /**
     * The session has expired, as any key may when nobody knows the time: nobody can go on with it.
     */
    private boolean forgotten;

    /** The number of the first of those that are under way. */
    private long number = 1;

    private final List<Write> open = new ArrayList<>();
    private long counted;
    private long made;
    private final ArrayDeque<String> onBelt = new ArrayDeque<>();
    private final ArrayDeque<String> inQueue = new ArrayDeque<>();
    private final Set<String> onHeap = new TreeSet<>();

    /** What there was before the last write but those to the heap. */
    private List<String> before;

    Writer(String own) {
      this.name = spread.key(own);
      this.count = name + "-count";
      this.belt = name + "-belt";
      this.queue = name + "-queue";
      this.heap = name + "-heap";
      this.before = keys();
    }

    private List<String> keys() {
      return List.of(Long.toString(counted), onBelt.toString(), inQueue.toString());
    }

    List<Request> next(Asker client) {
      while (!open.isEmpty() && open.getFirst().done) {
        open.removeFirst();
        number++;
      }
      List<Request> requests = new ArrayList<>();
      if (connection == 0 || connection != client.connections() || !open.isEmpty()) {
        connection = 0;
        open.stream()
            .filter(write -> !write.done && write.token != null)
            .forEach(write -> requests.add(new Question(write)));
        requests.add(new Opening(client));
      }
      if (open.isEmpty()) {
        draw(client);
      }
      for (Write write : open) {
        List<String[]> commands = write.commands;
        if (commands.size() > 1) {
          requests.add(new Part(null, "MULTI"));
          commands.forEach(command -> requests.add(new Part(null, command)));
          requests.add(new Part(write, "EXEC"));
        } else {
          requests.add(new Part(write, commands.getFirst()));
        }
      }
      return requests;
    }

    private void draw(Asker client) {
      before = keys();
      if (client.percent(30)) {
        for (int left = 1 + client.below(TOGETHER_MAX); left > 0; left--) {
          String item = "h" + ++made;
          onHeap.add(item);
          open.add(new Write(null, new String[] {"RPUSH", heap, item}));
        }
        return;
      }
      open.add(
          switch (client.below(8)) {
            case 0, 1 -> new Write(Long.toString(++counted), increment());
            case 2, 3 -> {
              String[] push = push();
              yield new Write(Integer.toString(onBelt.size()), push);
            }
            case 4, 5 -> {
              String[] push = push();
              yield new Write("[" + ++counted + ", " + onBelt.size() + "]", increment(), push);
            }
            case 6 -> move();
            default -> inQueue.isEmpty() ? move() : take();
          });
    }

    private String[] increment() {
      return new String[] {"INCRBY", count, "1"};
    }

    private String[] push() {
      String item = "i" + ++made;
      onBelt.add(item);
      return new String[] {"RPUSH", belt, item};
    }

    private Write move() {
      String item = onBelt.poll();
      if (item != null) {
        inQueue.add(item);
      }
      return new Write(String.valueOf(item), new String[] {"LMOVE", belt, queue, "LEFT", "RIGHT"});
    }

    private Write take() {
      return new Write(
          "[" + queue + ", " + inQueue.poll() + "]", new String[] {"BLPOP", queue, "1"});
    }

    List<String[]> last() {
      return List.of(
          new String[] {"GET", count},
          new String[] {"LRANGE", belt, "0", "-1"},
          new String[] {"LRANGE", queue, "0", "-1"},
          new String[] {"LRANGE", heap, "0", "-1"});
    }

    void judge(List<Reply> ends) {
      String counts = ends.getFirst().text() == null ? "0" : ends.getFirst().text();
      List<String> seen = List.of(counts, text(ends.get(1)), text(ends.get(2)));
      boolean perhaps = open.stream().anyMatch(write -> !write.done);
      if (!seen.equals(keys()) && !(perhaps && seen.equals(before))) {
        throw new BrokenPromise(
            "a write not once", name + " left " + seen + " and not " + keys() + ", " + before);
      }
      List<String> items = ends.get(3).parts().stream().map(Reply::text).toList();
      Set<String> missing = new TreeSet<>(onHeap);
      items.forEach(missing::remove);
      for (Write write : open) {
        if (!write.done) {
          missing.remove(write.commands.getFirst()[2]);
        }
      }
      if (!missing.isEmpty() || new TreeSet<>(items).size() < items.size()) {
        throw new BrokenPromise("a write not once", heap + " is " + items + " without " + missing);
      }
    }

    /** Takes the session, and says from which number on writes follow. */
    private final class Opening extends Request {
      private final Asker client;

      /** Writes that were sent before. */
      private final int asked = open.size();

      Opening(Asker client) {
        super("CLIENT", "SESSION", name, "FROM", Long.toString(number));
        this.client = client;
      }

      @Override
      public void sent() {
        // it may be sent as often as one likes
      }

      @Override
      public void replied(Reply reply) {
        if (!reply.isError()) {
          connection = client.connections();
          long last = Long.parseLong(reply.text());
          for (int i = 0; i < asked; i++) {
            open.get(i).check(number + i, last, i == asked - 1);
          }
        } else if (reply.text().startsWith("NOSESSION") && !client.keepsTime()) {
          forgotten = true;
        } else if (!isRefusal(reply) || reply.text().startsWith("NOSESSION")) {
          throw new BrokenPromise("a session lost", name + ": " + reply.text());
        }
      }

      @Override
      public void lost() {
        // the next connection asks again
      }
    }

    /** Asks what became of a write. */
    private final class Question extends Request {
      private final Write write;

      Question(Write write) {
        super("CLIENT", "OUTCOME", write.token);
        this.write = write;
      }

      @Override
      public void sent() {
        write.token = null;
      }

      @Override
      public void replied(Reply reply) {
        write.asked(reply);
      }

      @Override
      public void lost() {
        // the write is sent again in any case
      }
    }

    /** A command, and the write that has its reply; null when that is another command's. */
    private final class Part extends Request {
      private final Write write;

      Part(Write write, String... words) {
        super(words);
        this.write = write;
      }

      @Override
      public void sent() {
        // it will have its effect once, however often it is sent
      }

      @Override
      public void replied(Reply reply) {
        if (write != null) {
          write.replied(reply);
        }
      }

      @Override
      public void lost() {
        connection = 0;
      }
    }
  }
}
