package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads the reply to {@code FUNCTION LIST WITHCODE}. */
@NullMarked
final class Functions {
  private Functions() {}

  /** The code of each library; none if the server has no functions, or does not show them. */
  static List<byte[]> codes(Reply list) {
    List<byte[]> codes = new ArrayList<>();
    for (Reply library : list.parts() == null ? List.<Reply>of() : list.parts()) {
      List<Reply> fields = library.parts();
      for (int i = 0; i + 1 < fields.size(); i += 2) {
        if (fields.get(i).utf8().equals("library_code")) {
          codes.add(fields.get(i + 1).bytes());
        }
      }
    }
    return codes;
  }
}
