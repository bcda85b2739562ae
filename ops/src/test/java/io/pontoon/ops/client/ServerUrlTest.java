package io.pontoon.ops.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.config.HostPort;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerUrlTest {
  @ParameterizedTest
  @CsvSource({
    "db:7000, db, 7000, false, , , 0",
    "db, db, 6379, false, , , 0",
    ":7000, 127.0.0.1, 7000, false, , , 0",
    "[::1], ::1, 6379, false, , , 0",
    "redis://db/, db, 6379, false, , , 0",
    "REDISS://[::1]:7000/3, ::1, 7000, true, , , 3",
    "redis://ada:p%40+s@db:1, db, 1, false, ada, p@+s, 0",
    "redis://:a@b/c@db, db, 6379, false, , a@b/c, 0",
    "redis://secret@db, db, 6379, false, , secret, 0"
  })
  void allFormsAreRead(
      String text, String host, int port, boolean tls, String user, String password, int database) {
    assertEquals(
        new ServerUrl(new HostPort(host, port), tls, user, password, database),
        ServerUrl.parse(text));
  }

  @ParameterizedTest
  @CsvSource({
    "http://db:8080, the Redis port",
    "redis://u:secret@db:99999, is not an address",
    "redis://u:secret@db/x, a database number",
    "redis://u:secret%@db, %25",
    "u:secret@db:1, a login needs a URL",
    "'', is not an address"
  })
  void errorsNameTheCauseAndNoPassword(String text, String cause) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> ServerUrl.parse(text)).getMessage();
    assertTrue(message.contains(cause), message);
    assertFalse(message.contains("secret"), message);
  }
}
