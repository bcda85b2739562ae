package io.pontoon.ops;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.cli.CommandTree;
import io.pontoon.ops.cli.PlainFlags;
import io.pontoon.ops.process.ProcessText;
import io.pontoon.ops.process.Serving;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.slf4j.LoggerFactory;

/** Where every process of Pontoon begins. Nodes and routers, whose start counts, go ahead. */
public final class Pontoon {
  private Pontoon() {}

  public static void main(String[] decoded) {
    String[] args = ProcessText.arguments(decoded);
    for (Serving serving : Serving.values()) {
      if (args.length > 0 && args[0].equals(serving.title())) {
        PlainFlags flags = PlainFlags.of(serving, Arrays.asList(args).subList(1, args.length));
        if (flags != null) {
          System.exit(serve(serving, flags));
        }
      }
    }
    System.exit(CommandTree.execute(args));
  }

  private static int serve(Serving serving, PlainFlags flags) {
    PrintWriter errors = writer(FileDescriptor.err);
    try {
      serving.serve(flags.file(), flags.settings(), writer(FileDescriptor.out));
      return 0;
    } catch (StartupException refused) {
      errors.println("pontoon: " + refused.getMessage());
      return refused.exitCode();
    } catch (RuntimeException fault) {
      // Threads that were started would keep the process.
      LoggerFactory.getLogger(Pontoon.class).error("{} failed", serving.title(), fault);
      return 1;
    }
  }

  private static PrintWriter writer(FileDescriptor screen) {
    return new PrintWriter(new FileOutputStream(screen), true, StandardCharsets.UTF_8);
  }
}
