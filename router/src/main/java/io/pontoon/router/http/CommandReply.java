package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.resp.ReplyScan;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A RESP3 reply of the gate, copied out of the loop's buffers. */
@NullMarked
final class CommandReply {
  private final byte[] resp;
  private final int at;

  CommandReply(byte[] resp, int at) {
    this.resp = resp;
    this.at = at;
  }

  /** Returns this reply, or throws if it is an error. */
  CommandReply orThrow() {
    if (ReplyScan.isError(resp, at)) {
      throw ApiException.ofReply(text());
    }
    return this;
  }

  boolean isNil() {
    return ReplyScan.isNil(resp, at);
  }

  long number() {
    return ReplyScan.number(resp, at);
  }

  /** The content of a string, a number or an error; empty for nil. */
  byte[] bytes() {
    return ReplyScan.content(resp, at);
  }

  String text() {
    return new String(bytes(), UTF_8);
  }

  /** The elements of an array; of a map, its names and values in turn. */
  List<CommandReply> elements() {
    return Arrays.stream(ReplyScan.elements(resp, at))
        .mapToObj(each -> new CommandReply(resp, each))
        .toList();
  }

  CommandReply field(String name) {
    List<CommandReply> elements = elements();
    for (int i = 0; i < elements.size(); i += 2) {
      if (elements.get(i).text().equals(name)) {
        return elements.get(i + 1);
      }
    }
    throw new IllegalArgumentException("the reply has no field " + name);
  }
}
