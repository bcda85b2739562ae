package io.pontoon.router.command.server;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.resp.RespWriter;
import org.jspecify.annotations.NullMarked;

/** Reports the built-in module types as Redis's modules, because libraries look for them. */
@NullMarked
final class Modules {
  private Modules() {}

  /** The reply of MODULE LIST, which is also a part of HELLO's. */
  static void list(RespWriter to) {
    to.array(ModuleType.values().length);
    for (ModuleType type : ModuleType.values()) {
      to.map(4);
      AdminCommands.pair(to, "name", type.moduleName());
      to.bulk("ver");
      to.integer(ModuleType.VERSION);
      AdminCommands.pair(to, "path", "");
      to.bulk("args");
      to.array(0);
    }
  }

  /** The lines of INFO modules. */
  static void describe(StringBuilder to) {
    for (ModuleType type : ModuleType.values()) {
      to.append("module:name=")
          .append(type.moduleName())
          .append(",ver=")
          .append(ModuleType.VERSION);
      to.append(",api=1,filters=0,usedby=[],using=[],options=[]\r\n");
    }
  }
}
