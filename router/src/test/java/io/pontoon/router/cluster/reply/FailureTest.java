package io.pontoon.router.cluster.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.command.wire.Signal;
import io.pontoon.router.cluster.reply.Failure.Kind;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class FailureTest {
  @Test
  void theKindIsTheWholeErrorCode() {
    assertEquals(Kind.BUSY, Failure.of("BUSY anything").kind());
    assertEquals(Kind.OTHER, Failure.of("BUSYGROUP Consumer Group name already exists").kind());
    assertEquals(Kind.OTHER, Failure.of("TOO_LARGE a script's own code").kind());
    assertEquals(Kind.OTHER, Failure.of("").kind());
    assertEquals(Kind.OUT_OF_ROOM, Failure.of(Failure.NO_ROOM).kind());
    assertEquals(Kind.TOO_LARGE, Failure.of(Signal.TooLarge.EXPIRING_FIELDS).kind());
  }

  @Test
  void anErrorIsReadFromTheMiddleOfAReply() {
    byte[] replies = "*2\r\n-OOM no memory\r\n:-1\r\n".getBytes(StandardCharsets.US_ASCII);
    assertEquals(new Failure(Kind.OOM, "OOM no memory"), Failure.in(replies, 4));
    assertNull(Failure.in(replies, 0));
    assertNull(Failure.in(replies, 20));
  }

  @Test
  void execIsAbortedUnlessTheClientMustSeeTheCode() {
    String aborted = "EXECABORT Transaction discarded because of: ";
    assertEquals(aborted + "syntax error", Failure.of("ERR syntax error").ofExec().text());
    assertEquals(aborted + "OOM no memory", Failure.of("OOM no memory").ofExec().text());
    assertEquals("INDETERMINATE x y", Failure.of("INDETERMINATE x y").ofExec().text());
    assertEquals("NOSESSION ended", Failure.of("NOSESSION ended").ofExec().text());
  }
}
