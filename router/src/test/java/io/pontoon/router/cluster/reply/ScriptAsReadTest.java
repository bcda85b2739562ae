package io.pontoon.router.cluster.reply;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.script.Invocation;
import org.junit.jupiter.api.Test;

/**
 * Tests the reply to a script that the router has resent as a read because a full disk kept it out
 * of the log.
 */
final class ScriptAsReadTest implements ReplySink {
  private static final String DISK_FULL = "MISCONF the disk is full";

  private String answer = "";

  @Override
  public void onReply(byte[] from, int offset, int length) {
    answer = new String(from, offset, length, ISO_8859_1);
  }

  @Override
  public void onError(Failure failure) {
    answer = failure.text();
  }

  private String answerTo(String reply) {
    byte[] bytes = reply.getBytes(ISO_8859_1);
    new ScriptAsRead(this, Failure.of(DISK_FULL)).onReply(bytes, 0, bytes.length);
    return answer;
  }

  @Test
  void aRefusedWriteNamesTheDiskAlsoIfTheScriptReturnsItInATable() {
    String refused = "-" + Invocation.WRITE_REFUSED + "\r\n";
    assertEquals(DISK_FULL, answerTo(refused));
    assertEquals(DISK_FULL, answerTo("*2\r\n:1\r\n" + refused));
    assertEquals("*1\r\n:1\r\n", answerTo("*1\r\n:1\r\n"));
  }
}
