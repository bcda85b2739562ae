package io.pontoon.ops.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyParserTest {
  private static InputStream input(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Test
  void nestedRepliesAreFlattenedToLines() throws IOException {
    Reply reply = new ReplyParser(input("*3\r\n$5\r\né\r\nb\r\n$-1\r\n%1\r\n+k\r\n:7\r\n")).read();
    assertEquals(List.of("é", "b", "k", "7"), reply.lines());
  }

  @Test
  void rawBytesEndWithTheReply() throws IOException {
    String first = "*2\r\n$1\r\na\r\n_\r\n";
    ReplyParser parser = new ReplyParser(input(first + "+OK\r\n"));
    assertArrayEquals(first.getBytes(UTF_8), parser.readRaw());
    assertEquals(new Reply('+', "OK", null), parser.read());
  }

  @Test
  void onlyReplicationMayContainKeepalives() throws IOException {
    assertEquals("OK", ReplyParser.ofReplication(input("\n\n+OK\r\n")).read().text());
    assertThrows(IOException.class, new ReplyParser(input("\n+OK\r\n"))::read);
  }

  @Test
  void malformedInputIsAnIoError() {
    for (String wrong : List.of("", "HTTP/1.1 400\r\n", "$x\r\n", "$5\r\nab", "*2\r\n:1\r\n")) {
      assertThrows(IOException.class, new ReplyParser(input(wrong))::read, wrong);
    }
  }

  @Test
  void aStringAboveTheLimitIsSkipped() throws IOException {
    ReplyParser parser = new ReplyParser(input("$5\r\nlarge\r\n$4\r\nfits\r\n$-1\r\n"));
    assertTrue(parser.readUpTo(4).isError());
    assertEquals("fits", parser.readUpTo(4).utf8());
    assertTrue(parser.readUpTo(4).isNil());
  }
}
