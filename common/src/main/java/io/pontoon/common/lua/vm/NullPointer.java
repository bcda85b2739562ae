package io.pontoon.common.lua.vm;

/** The only userdata that scripts meet: {@code cjson.null}. */
public final class NullPointer extends LuaObject {
  public static final NullPointer VALUE = new NullPointer();

  private NullPointer() {
    super("null");
  }

  @Override
  public String type() {
    return "userdata";
  }

  @Override
  protected void trace(Census census) {}

  @Override
  public String toString() {
    return "userdata: (nil)";
  }
}
