package io.pontoon.ops.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReplyParserTest {
  @Test
  void aStringAboveTheLimitIsSkipped() throws IOException {
    byte[] replies = "$5\r\nlarge\r\n$4\r\nfits\r\n$-1\r\n".getBytes(US_ASCII);
    ReplyParser parser = new ReplyParser(new ByteArrayInputStream(replies));
    assertTrue(parser.readUpTo(4).isError());
    assertEquals("fits", parser.readUpTo(4).utf8());
    assertTrue(parser.readUpTo(4).isNil());
  }
}
