package io.pontoon.tests.sim.base;

import java.util.List;

/**
 * What a router says to one command.
 *
 * @param kind RESP's first byte
 * @param text without kind and line end; null for nil and for an array
 * @param isNilArray whether it is RESP2's nil array, whose list of elements is empty
 */
public record Reply(char kind, String text, List<Reply> elements, boolean isNilArray) {
  public Reply(char kind, String text, List<Reply> elements) {
    this(kind, text, elements, false);
  }

  public boolean isError() {
    return kind == '-';
  }

  /** An error after which nobody knows whether the command was carried out. */
  public boolean isIndeterminate() {
    return isError() && text.startsWith("INDETERMINATE");
  }

  /** An error that promises that nothing was done, for a reason that passes. */
  public boolean isRefusal() {
    return isError()
        && (text.startsWith("CLUSTERDOWN")
            || text.startsWith("BUSY")
            || text.startsWith("MISCONF"));
  }

  /** The refusal of a write at {@code maxmemory}. */
  public boolean isOutOfMemory() {
    return isError() && text.contains("OOM command not allowed");
  }

  /** The same reply as the command line's client has it. */
  public io.pontoon.ops.client.Reply asClientReply() {
    return new io.pontoon.ops.client.Reply(
        kind, text, elements == null ? null : elements.stream().map(Reply::asClientReply).toList());
  }

  @Override
  public String toString() {
    return elements != null ? elements.toString() : kind + String.valueOf(text);
  }
}
