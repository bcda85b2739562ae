package io.pontoon.router.command.server;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.resp.RespWriter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the built-in module types and search as Redis's modules, because libraries look for them.
 */
@NullMarked
final class Modules {
  private static final List<String> NAMES =
      Stream.of(ModuleType.values()).map(ModuleType::moduleName).distinct().toList();

  private Modules() {}

  /** The reply of MODULE LIST, which is also a part of HELLO's. */
  static void list(RedisVersion version, RespWriter to) {
    to.array(NAMES.size());
    for (String name : NAMES) {
      to.map(4);
      AdminCommands.pair(to, "name", name);
      to.bulk("ver");
      to.integer(version.moduleVersion());
      AdminCommands.pair(to, "path", "");
      to.bulk("args");
      to.array(0);
    }
  }

  /** The lines of INFO modules. */
  static void describe(RedisVersion version, StringBuilder to) {
    for (String name : NAMES) {
      to.append("module:name=").append(name).append(",ver=").append(version.moduleVersion());
      to.append(",api=1,filters=0,usedby=[],using=[],options=[]\r\n");
    }
  }
}
