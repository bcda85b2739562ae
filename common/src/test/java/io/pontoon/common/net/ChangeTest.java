package io.pontoon.common.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.protocol.AdminReply;
import io.pontoon.common.protocol.AdminRequest;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeTest {
  @Test
  void whatIsTooMuchIsNotARequest() {
    assertThrows(IllegalArgumentException.class, () -> new AdminRequest(1, List.of()));
    assertThrows(
        IllegalArgumentException.class,
        () -> new AdminRequest(1, Collections.nCopies(AdminRequest.WORDS_MAX + 1, "x")));
    assertThrows(
        IllegalArgumentException.class, () -> new AdminRequest(1, List.of("ü".repeat(129))));
  }

  @Test
  void aLongAnswerIsCut() {
    AdminReply huge = new AdminReply(7, AdminReply.Status.DONE, 0, "x".repeat(1 << 20));
    assertEquals(AdminReply.TEXT_MAX, huge.text().length());
  }
}
