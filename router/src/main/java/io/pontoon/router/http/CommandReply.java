package io.pontoon.router.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pontoon.common.resp.ReplyScan;
import java.util.ArrayList;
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

  /** Returns this, or throws the error that it is. */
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
    int next = ReplyScan.afterLine(resp, at);
    return resp[at] == '$'
        ? Arrays.copyOfRange(resp, next, next + (int) Math.max(0, number()))
        : Arrays.copyOfRange(resp, at + 1, next - 2);
  }

  String text() {
    return new String(bytes(), UTF_8);
  }

  /** The elements of an array; of a map, its names and values in turn. */
  List<CommandReply> elements() {
    List<CommandReply> elements = new ArrayList<>();
    int next = ReplyScan.afterLine(resp, at);
    for (long left = number() * (resp[at] == '%' ? 2 : 1); left > 0; left--) {
      elements.add(new CommandReply(resp, next));
      next = ReplyScan.after(resp, next);
    }
    return elements;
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
