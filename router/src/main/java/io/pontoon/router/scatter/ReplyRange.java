package io.pontoon.router.scatter;

import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** One reply within an array that may hold others. {@code end} is exclusive. */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // It is never compared or hashed.
record ReplyRange(byte[] array, int begin, int end) {
  static ReplyRange of(byte[] reply) {
    return new ReplyRange(reply, 0, reply.length);
  }

  /** The offset after the reply's first line, at which the elements of an array begin. */
  int body() {
    return ReplyScan.afterLine(array, begin);
  }

  long number() {
    return ReplyScan.number(array, begin);
  }

  byte[] copy() {
    return Arrays.copyOfRange(array, begin, end);
  }

  void addTo(ReplyComposer to) {
    to.add(array, begin, end - begin);
  }
}
