package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.LuaTable;

/** {@code cmsgpack}, as lua-cmsgpack 0.4.0, which knows neither binary nor extension types. */
final class MessagePackLibrary {
  // First bytes, by the MessagePack specification. The byte after a sized one means twice its size.
  static final int FIXMAP = 0x80;
  static final int FIXARRAY = 0x90;
  static final int FIXSTR = 0xa0;
  static final int NIL = 0xc0;
  static final int FALSE = 0xc2;
  static final int TRUE = 0xc3;
  static final int FLOAT32 = 0xca;
  static final int FLOAT64 = 0xcb;
  static final int UINT8 = 0xcc;
  static final int INT8 = 0xd0;
  static final int STR8 = 0xd9;
  static final int STR16 = 0xda;
  static final int ARRAY16 = 0xdc;
  static final int MAP16 = 0xde;
  static final int NEGATIVE_FIXINT = 0xe0;

  static final LuaTable TABLE =
      new Library("cmsgpack")
          .value("_NAME", "cmsgpack")
          .value("_VERSION", "lua-cmsgpack 0.4.0")
          .function("pack", MessagePackEncoder::new)
          .function("unpack", args -> new MessagePackDecoder(args, 0, 0))
          .function("unpack_one", args -> new MessagePackDecoder(args, 1, args.integer(2, 0)))
          .function(
              "unpack_limit",
              args -> new MessagePackDecoder(args, args.integer(2), args.integer(3, 0)))
          .build();

  private MessagePackLibrary() {}
}
