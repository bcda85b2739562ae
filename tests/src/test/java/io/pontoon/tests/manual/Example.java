package io.pontoon.tests.manual;

import io.pontoon.tests.harness.Places;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A code block with commands. Every such block is run, unless {@link #NOT_RUN} lists it.
 *
 * @param page relative to the checkout
 */
record Example(String page, List<String> lines) {
  static final Path HOME = Places.launcher().getParent().getParent();

  /**
   * The blocks that cannot run against a local cluster. Maps the beginning of each block to the
   * reason.
   */
  static final Map<String, String> NOT_RUN =
      Map.of(
          "ops/pontoon demo", "starts its own cluster; DemoTest runs it",
          "# From the checkout", "builds the project; DevTest, ArchiveTest and ImageTest run it",
          "ops/docker/build", "needs a container engine; ImageTest runs it",
          "ops/pontoon archive run s3://", "needs an S3 server; ArchiveInS3Test runs it",
          "ops/pontoon restore s3://", "needs an S3 server; ArchiveInS3Test runs it",
          "ops/pontoon backup s3://", "needs an S3 server; S3StoreTest runs it",
          "127.0.0.1:6379> INCR sold\n(error) INDETERMINATE", "shows a reply that needs a fault",
          "ops/pontoon simulate", "runs for most of an hour",
          "ops/pontoon verify", "runs for half an hour");

  /** A line for redis-cli, with or without a prompt, which names its connection. */
  static final Pattern REDIS_COMMAND = Pattern.compile("(?:([\\w.:]+)> )?([A-Z][A-Z.]+(?: .*)?)");

  private static final String PROMPT = "127.0.0.1:6379> ";

  /**
   * Matches a code block and its language, which distinguishes commands from settings and formats.
   */
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```");

  /** The README and the pages of the manual, without the runbooks. */
  static List<String> pages() {
    return Stream.concat(Stream.of("README.md"), pagesIn("ops/docs").stream()).toList();
  }

  static List<String> pagesIn(String directory) {
    try (Stream<Path> files = Files.list(HOME.resolve(directory))) {
      return files
          .map(file -> directory + "/" + file.getFileName())
          .filter(name -> name.endsWith(".md"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String text(String page) {
    try {
      return Files.readString(HOME.resolve(page));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The examples of a page that are run, in their order. Consecutive redis-cli transcripts are
   * joined into one example, because a reader of the page would keep the same connection and stay
   * logged in.
   */
  static List<Example> of(String page) {
    List<Example> examples = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(text(page)).results().toList()) {
      String code = block.group(2);
      if (!block.group(1).matches("|sh") || NOT_RUN.keySet().stream().anyMatch(code::startsWith)) {
        continue;
      }
      if (!code.startsWith(PROMPT)
          || examples.isEmpty()
          || !examples.getLast().startsWith(PROMPT)) {
        examples.add(new Example(page, new ArrayList<>()));
      }
      code.lines().filter(line -> !line.isBlank()).forEach(examples.getLast().lines()::add);
    }
    return examples;
  }

  boolean isForRedisCli() {
    return REDIS_COMMAND.matcher(lines.getFirst()).matches();
  }

  boolean startsWith(String command) {
    return lines.getFirst().startsWith(command);
  }
}
