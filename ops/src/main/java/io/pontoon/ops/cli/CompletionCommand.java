package io.pontoon.ops.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code pontoon completion}. It prints one script that works in both bash and zsh. */
@NullMarked
@Command(
    name = "completion",
    description = {
      "Print the completion script for bash and zsh.",
      "Load it with: source <(pontoon completion)"
    },
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Callable<Integer> {
  @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh.")
  private String shell = "bash";

  private final CommandLine root;

  CompletionCommand(CommandLine root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (!shell.equals("bash") && !shell.equals("zsh")) {
      throw new ParameterException(root, "completion is for bash and zsh, not for " + shell);
    }
    root.getOut().println(AutoComplete.bash("pontoon", root));
    return 0;
  }
}
