package io.pontoon.router.script;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Access to the keys that hold scripts and libraries, which no client can name. */
@NullMarked
interface HiddenKeys {
  /** Sends a command to the group of its first argument, and passes on a bulk string's content. */
  void call(String command, List<byte[]> args, Consumer<byte[]> then, Consumer<String> failed);
}
