package io.pontoon.router.scatter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.LargeLimits;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a command over several groups is answered when its parts fare differently. */
class ScatterGatherTest {
  private static final String DOWN =
      "CLUSTERDOWN The cluster is down: no leader for group 2 within the deadline; not executed";
  private static final byte[] OK = {'+', 'O', 'K', '\r', '\n'};

  private final List<ReplySink> parts = new ArrayList<>();
  private final List<String> said = new ArrayList<>();

  private final Submitter submitter =
      new Submitter() {
        @Override
        public String submit(int group, CommandSpec spec, Args args, ReplySink sink, int flags) {
          parts.add(sink);
          return null;
        }

        @Override
        public void settled(int group) {}

        @Override
        public LargeLimits large() {
          return new LargeLimits(LargeLimits.PIECE_BYTES, 256 << 20);
        }

        @Override
        public ClusterClient clusterClient() {
          throw new UnsupportedOperationException();
        }
      };

  private final ReplySink client =
      new ReplySink() {
        @Override
        public void onReply(byte[] from, int offset, int length) {
          said.add(new String(from, offset, length, StandardCharsets.ISO_8859_1));
        }

        @Override
        public void onError(Failure failure) {
          said.add(failure.text());
        }
      };

  private void ask(String command) {
    ask(command, new ScatterGather());
  }

  private void ask(String command, ScatterGather all) {
    CommandSpec spec = CommandTable.standard().find(command);
    all.send(submitter, 1, spec, new Args(), 0);
    all.send(submitter, 2, spec, new Args(), 0);
    all.gather(replies -> client.onReply(OK, 0, OK.length), client::onError);
  }

  @Test
  void aWriteThatWasDoneInPartIsNotCalledNotDone() {
    ask("mset");
    parts.get(0).onReply(OK, 0, OK.length);
    parts.get(1).onError(Failure.of(DOWN));
    assertEquals(1, said.size());
    assertTrue(said.getFirst().startsWith("INDETERMINATE "), said.getFirst());
    assertTrue(said.getFirst().contains("CLUSTERDOWN"), said.getFirst());
  }

  @Test
  void theOrderOfAnswersDoesNotMatter() {
    ask("mset");
    parts.get(1).onError(Failure.of(DOWN));
    parts.get(0).onReply(OK, 0, OK.length);
    assertTrue(said.getFirst().startsWith("INDETERMINATE "), said.getFirst());
  }

  @Test
  void aWriteOfWhichNoPartWasDoneIsCalledNotDone() {
    ask("mset");
    parts.get(0).onError(Failure.of(DOWN));
    parts.get(1).onError(Failure.of(DOWN));
    assertEquals(List.of(DOWN), said);
  }

  @Test
  void aReadThatWasDoneInPartChangedNothing() {
    ask("mget");
    parts.get(0).onReply(OK, 0, OK.length);
    parts.get(1).onError(Failure.of(DOWN));
    assertEquals(List.of(DOWN), said);
  }

  @Test
  void aReadIsRefusedIfOnlyItsPartsFitTheHeap() {
    byte[] reply = Arrays.copyOf(OK, 20 << 20);
    ask("mget");
    parts.forEach(part -> part.onReply(reply, 0, 18 << 20));
    assertEquals(List.of("+OK\r\n"), said);
    parts.clear();
    ask("mget");
    parts.forEach(part -> part.onReply(reply, 0, reply.length));
    assertEquals(2, said.size());
    assertTrue(said.getLast().startsWith("OOM "), said.getLast());
  }

  private int begun;

  private void askAll(String command) {
    ask(command, new ScatterGather().restartWhenMoved(() -> begun++));
  }

  @Test
  void partsThatAnswerAtOnceDoNotEndItEarly() {
    ScatterGather all = new ScatterGather();
    all.nextPart().onReply(OK, 0, OK.length);
    all.nextPart().onError(Failure.of(DOWN));
    ReplySink last = all.nextPart();
    all.gatherAll(replies ->
        Arrays.stream(replies)
            .forEach(reply -> said.add(new String(reply, StandardCharsets.ISO_8859_1))));
    assertEquals(List.of(), said);
    byte[] error = Failure.of("ERR no").reply();
    last.onReply(error, 0, error.length);
    assertEquals(List.of("+OK\r\n", "", "-ERR no\r\n"), said);
  }

  @Test
  void allIsBegunAnewWhenAGroupTurnsItsPartAwayAndTheOthersHaveAnswered() {
    askAll("dbsize");
    parts.get(0).onMoved();
    assertEquals(0, begun, "the other one is still asked");
    parts.get(1).onReply(OK, 0, OK.length);
    assertEquals(1, begun);
    assertEquals(List.of(), said, "the client hears of the whole only");
  }

  @Test
  void anErrorIsNotBegunAnew() {
    askAll("flushall");
    parts.get(0).onMoved();
    parts.get(1).onError(Failure.of(DOWN));
    assertEquals(0, begun);
    assertEquals(List.of(DOWN), said);
  }

  @Test
  void whatCannotBeBegunAnewIsToBeTriedAgainByTheClient() {
    ask("mget");
    parts.get(0).onReply(OK, 0, OK.length);
    parts.get(1).onMoved();
    assertEquals(1, said.size());
    assertTrue(said.getFirst().startsWith("TRYAGAIN "), said.getFirst());
  }

  @Test
  void aChangedPartDoesNotHideAnotherPartsTimeout() {
    MarkedParts marked =
        new MarkedParts(
            submitter, (group, spec, args, sink) -> submitter.submit(group, spec, args, sink, 0));
    CommandSpec spec = CommandTable.standard().find("mget");
    ScatterGather all = new ScatterGather();
    all.send(marked, 1, spec, new Args(), 0);
    all.send(marked, 2, spec, new Args(), 0);
    all.gather(replies -> client.onReply(OK, 0, OK.length), client::onError);
    parts.get(0).onChanged(OK, 0, OK.length, 0);
    parts.get(1).onError(Failure.of(DOWN));
    assertEquals(List.of(DOWN), said);
  }
}
