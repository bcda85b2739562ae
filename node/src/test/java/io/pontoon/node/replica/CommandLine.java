package io.pontoon.node.replica;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A command as people write it, for tests. */
public final class CommandLine {
  private static final CommandTable TABLE = CommandTable.standard();

  private CommandLine() {}

  /** As it stands in frames and log; words are parted by one blank. */
  public static byte[] encode(String line) {
    String[] words = line.split(" ");
    byte[] bytes = line.getBytes(StandardCharsets.ISO_8859_1);
    Args args = new Args();
    args.reset(bytes);
    int at = words[0].length() + 1;
    for (int i = 1; i < words.length; i++) {
      args.add(at, words[i].length());
      at += words[i].length() + 1;
    }
    byte[] to = new byte[CommandCodec.sizeBound(args)];
    return Arrays.copyOf(
        to, CommandCodec.write(to, 0, TABLE.find(words[0]).refine(args).id(), 0, args));
  }
}
