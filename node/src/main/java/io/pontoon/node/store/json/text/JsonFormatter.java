package io.pontoon.node.store.json.text;

import org.jspecify.annotations.NullMarked;

/** Adds the white space of JSON.GET's options to compact text that passes through it. */
@NullMarked
public final class JsonFormatter implements TextSink {
  private final TextSink out;
  private final Slice indent;
  private final Slice newline;
  private final Slice space;
  private int depth;
  private boolean inString;
  private boolean isEscaped;

  /** Whether the last byte opened an array or object. An empty one stays on one line. */
  private boolean hasOpened;

  public JsonFormatter(TextSink out, Slice indent, Slice newline, Slice space) {
    this.out = out;
    this.indent = indent;
    this.newline = newline;
    this.space = space;
  }

  @Override
  public void write(byte[] bytes, int from, int to) {
    int written = from;
    for (int at = from; at < to; at++) {
      byte next = bytes[at];
      if (inString) {
        inString = isEscaped || next != '"';
        isEscaped = !isEscaped && next == '\\';
        continue;
      }
      boolean closes = next == ']' || next == '}';
      depth -= closes ? 1 : 0;
      if (closes != hasOpened) {
        out.write(bytes, written, at);
        written = at;
        breakLine();
      }
      hasOpened = next == '[' || next == '{';
      depth += hasOpened ? 1 : 0;
      inString = next == '"';
      if (next == ',' || next == ':') {
        out.write(bytes, written, at + 1);
        written = at + 1;
        if (next == ',') {
          breakLine();
        } else {
          out.write(space);
        }
      }
    }
    out.write(bytes, written, to);
  }

  private void breakLine() {
    out.write(newline);
    for (int i = 0; i < depth && indent.length() > 0; i++) {
      out.write(indent);
    }
  }
}
