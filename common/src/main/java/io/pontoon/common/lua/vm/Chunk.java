package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Prototype;
import io.pontoon.common.lua.syntax.SyntaxException;

/** Compiled source text under the name that its errors give. Never a Lua value itself. */
public final class Chunk extends LuaObject {
  private static final int BYTES_PER_INSTRUCTION = 128;

  /** The sizes of the buffers into which Lua cuts a chunk's name. */
  private static final int RUNTIME_WIDTH = 60;

  private static final int SYNTAX_WIDTH = 80;

  private final String name;
  private final String label;
  private final Prototype main;
  private final long bytes;

  /** A shared chunk. */
  public Chunk(String name, Prototype main, int sourceLength) {
    this(new Meter(Long.MAX_VALUE), name, main, sourceLength);
    markShared();
  }

  /** A chunk of one run, which has to count its {@link #bytes}. */
  public Chunk(Meter meter, String name, Prototype main, int sourceLength) {
    super(meter);
    this.name = name;
    this.main = main;
    label = label(name, RUNTIME_WIDTH);
    bytes = sourceLength + (long) main.size() * BYTES_PER_INSTRUCTION;
  }

  /** Lua's whole message for a syntax error in the chunk of this name. */
  public static String describe(String name, SyntaxException error) {
    return label(name, SYNTAX_WIDTH) + ":" + error.line() + ": " + error.getMessage();
  }

  /** A name is {@code =label}, {@code @file}, or the source itself. */
  private static String label(String name, int width) {
    if (name.startsWith("=")) {
      return name.substring(1, Math.min(name.length(), width));
    }
    if (name.startsWith("@")) {
      int cut = name.length() - (width - 8);
      return cut > 1 ? "..." + name.substring(cut) : name.substring(1);
    }
    String start =
        name.substring(0, Math.min(name.length(), width - 17)).lines().findFirst().orElse("");
    return "[string \"" + start + (start.length() < name.length() ? "..." : "") + "\"]";
  }

  /** The function that runs the chunk. */
  public Closure instantiate(Meter meter) {
    return new Closure(meter, this, main);
  }

  /** About how much of the heap it takes. */
  public long bytes() {
    return bytes;
  }

  String name() {
    return name;
  }

  String label() {
    return label;
  }

  @Override
  public String type() {
    return "proto";
  }

  @Override
  protected void trace(Census census) {
    census.addBytes(bytes);
    census.add(name);
  }
}
