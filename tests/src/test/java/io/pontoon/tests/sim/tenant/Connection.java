package io.pontoon.tests.sim.tenant;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A client in the simulator that collects all that it receives, replies and messages alike. */
final class Connection implements Work, AutoCloseable {
  private final Scenario scenario;
  private final SimClient client;
  private final List<Reply> received = new ArrayList<>();

  Connection(Scenario scenario, int number, int router) {
    this.scenario = scenario;
    this.client = new SimClient(scenario.world, number, this, 0, Scenario.SECOND);
    client.rest();
    client.connect(scenario.router(router));
  }

  /** The words of a command, in which a tilde represents a space. */
  static List<String> words(String command) {
    return Stream.of(command.split(" ")).map(word -> word.replace('~', ' ')).toList();
  }

  /** Sends commands with "; " between them, and does not wait. */
  void send(String line) {
    send(Stream.of(line.split("; ")).map(Connection::words).toList());
  }

  private void send(List<List<String>> commands) {
    commands.forEach(command -> client.send(List.of(new Unjudged(command))));
  }

  /** Sends a pipeline, and returns its replies. */
  List<Reply> pipeline(List<List<String>> commands) {
    int from = received.size();
    send(commands);
    long deadline = scenario.world.time() + 60 * Scenario.SECOND;
    while (received.size() < from + commands.size()) {
      assertTrue(scenario.world.time() < deadline, () -> "no reply to " + commands.getLast());
      scenario.pass(Scenario.MILLI / 2);
    }
    List<Reply> replies = received.subList(from, from + commands.size());
    List<Reply> taken = List.copyOf(replies);
    replies.clear();
    return taken;
  }

  List<Reply> pipeline(String line) {
    return pipeline(Stream.of(line.split("; ")).map(Connection::words).toList());
  }

  Reply call(List<String> words) {
    return pipeline(List.of(words)).getFirst();
  }

  /** Returns the last reply of a pipeline. */
  String call(String line) {
    return pipeline(line).getLast().toString();
  }

  /** Executes a pipeline in which no command may fail, and returns its last reply. */
  Reply run(String line) {
    List<Reply> replies = pipeline(line);
    replies.forEach(reply -> assertFalse(reply.isError(), () -> line + ": " + reply));
    return replies.getLast();
  }

  /** What has arrived without being taken as a reply. */
  List<Reply> unread() {
    return received;
  }

  boolean isOpen() {
    return client.socket() != null;
  }

  @Override
  public boolean takesPush(Reply value) {
    return received.add(value);
  }

  @Override
  public List<PendingCommand> batch(SimClient asking, int count) {
    return List.of();
  }

  @Override
  public void close() {
    client.hangUp();
  }

  private static final class Unjudged extends PendingCommand {
    Unjudged(List<String> words) {
      super(words.toArray(String[]::new));
    }

    @Override
    public void sent() {}

    @Override
    public void replied(Reply reply) {}

    @Override
    public void lost() {}
  }
}
