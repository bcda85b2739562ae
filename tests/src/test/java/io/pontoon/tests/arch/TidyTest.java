package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How the text itself must look. The length of methods has a ratchet, {@code size-ratchet.txt}:
 * what is too long today is named there with its length, may shrink, and must then be written
 * smaller or struck out; nothing may be added but by hand and with a reason in the commit.
 */
@Tag("integration")
class TidyTest {
  private static final int METHOD_LINES = 60;

  /**
   * What must not be written, where it may be nonetheless, and why. NativeMemory and FileSpace are
   * excepted since a method handle's call is declared to throw anything.
   */
  private record Ban(String pattern, String except, String why) {}

  private static final List<Ban> BANS =
      List.of(
          new Ban(
              "Thread\\.sleep",
              "ops/src/main/java/io/pontoon/ops/local/ProcessWait.java",
              "waits for an event, not for time"),
          new Ban(
              "System\\.(nanoTime|currentTimeMillis)",
              ".*/common/env/.*|.*/src/test/.*|tests/.*",
              "take a Clock"),
          new Ban("System\\.(out|err)\\b", "", "log, or use the command line's writer"),
          new Ban(
              "catch \\((final )?Throwable",
              ".*/(memory/NativeMemory|env/FileSpace).java",
              "an error reaches the user or stops the replica"),
          new Ban(
              "\\bsynchronized\\b *[({a-z]",
              ".*/node/(lane|tier|wal)/.*|.*/src/test/.*|tests/.*",
              "one owner, queues between threads"),
          new Ban(
              "java\\.util\\.concurrent\\.locks\\.(?!LockSupport)",
              ".*/node/(lane|wal)/.*|.*/src/test/.*|tests/.*",
              "one owner, queues between threads"),
          new Ban("\\b(TO" + "DO|FIX" + "ME|XXX)\\b", "", "do it, or open an issue"),
          new Ban("new Random\\(\\)|Math\\.random\\(", "", "take a Randomness, or a seed"),
          new Ban("printStackTrace", "", "log it, or answer with it"),
          new Ban(
              "^package [a-z.]*\\.(util|utils|helper|helpers|impl|manager|misc)\\b",
              "",
              "name the room after its responsibility"),
          new Ban(
              "(class|interface|record|enum) \\w*(Util|Utils|Helper|Manager|Impl)\\b",
              "",
              "name the class after what it does"));

  @Test
  void nothingBannedIsWritten() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : Sources.java()) {
      String name = Sources.relative(file);
      List<String> lines = Sources.read(file).lines().toList();
      for (Ban ban : BANS) {
        if (name.matches(ban.except)
            || name.endsWith("arch/TidyTest.java")
            || name.endsWith("arch/LawsTest.java")) {
          continue;
        }
        Pattern pattern = Pattern.compile(ban.pattern);
        for (int i = 0; i < lines.size(); i++) {
          if (pattern.matcher(lines.get(i)).find()) {
            found.add(name + ":" + (i + 1) + ": " + lines.get(i).strip() + "  (" + ban.why + ")");
          }
        }
      }
    }
    assertEquals("", String.join("\n", found));
  }

  @Test
  void everyPackageSaysWhatItIs() throws IOException {
    TreeSet<String> missing = new TreeSet<>();
    for (Path file : Sources.java()) {
      String name = Sources.relative(file);
      Path info = file.resolveSibling("package-info.java");
      if (name.contains("/src/main/")
          && (!Files.exists(info) || !Sources.read(info).startsWith("/**"))) {
        missing.add(Sources.relative(file.getParent()));
      }
    }
    assertEquals(
        new TreeSet<>(),
        missing,
        "packages without a package-info.java that begins with what they are for");
  }

  @Test
  void methodsStaySmall() throws IOException {
    Map<String, Integer> tooLong = longerThan(METHOD_LINES, Sources.java());
    Map<String, Integer> allowed = ratchet();
    List<String> wrong = new ArrayList<>();
    tooLong.forEach((what, lines) -> {
      Integer limit = allowed.get(what);
      if (limit == null || lines > limit) {
        wrong.add(
            what
                + " has "
                + lines
                + " lines"
                + (limit == null ? "" : ", more than the " + limit + " it had"));
      }
    });
    allowed.forEach((what, limit) -> {
      int lines = tooLong.getOrDefault(what, 0);
      if (lines < limit) {
        wrong.add(
            what
                + " has shrunk: write "
                + (lines == 0 ? "nothing" : lines)
                + " into size-ratchet.txt in place of "
                + limit);
      }
    });
    assertEquals("", String.join("\n", wrong), "a method may have " + METHOD_LINES + " lines");
  }

  @Test
  void measuringIsNotBlind() throws IOException {
    Map<String, Integer> all =
        longerThan(
            1,
            List.of(
                Sources.root().resolve("tests/src/test/java/io/pontoon/tests/arch/TidyTest.java")));
    assertTrue(
        all.keySet().stream().anyMatch(name -> name.endsWith("TidyTest.measuringIsNotBlind")),
        all.toString());
  }

  private static Map<String, Integer> ratchet() throws IOException {
    Path file = Sources.root().resolve("tests/src/test/resources/size-ratchet.txt");
    return Files.readAllLines(file).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> line.split(" +"))
        .collect(
            Collectors.toMap(
                words -> words[0], words -> Integer.valueOf(words[1]), (a, b) -> a, TreeMap::new));
  }

  /** The methods of more than {@code most} lines, and how long they are. */
  private static Map<String, Integer> longerThan(int most, List<Path> files) throws IOException {
    Map<String, Integer> found = new TreeMap<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, null, null)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  manager,
                  null,
                  List.of("--release", "25"),
                  null,
                  manager.getJavaFileObjectsFromPaths(files));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        new MethodLengths(unit, positions, most, found).scan(unit, null);
      }
    }
    return found;
  }

  /** Lines of each method, comments inside included, Javadoc before not. */
  private static final class MethodLengths extends TreePathScanner<Void, Void> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final int most;
    private final Map<String, Integer> found;
    private String path;

    MethodLengths(
        CompilationUnitTree unit, SourcePositions positions, int most, Map<String, Integer> found) {
      this.unit = unit;
      this.positions = positions;
      this.most = most;
      this.found = found;
      this.path = unit.getPackageName() == null ? "" : unit.getPackageName().toString();
    }

    @Override
    public Void visitClass(ClassTree tree, Void nothing) {
      String outer = path;
      path = path + "." + tree.getSimpleName();
      super.visitClass(tree, nothing);
      path = outer;
      return null;
    }

    @Override
    public Void visitMethod(MethodTree tree, Void nothing) {
      LineMap map = unit.getLineMap();
      long start = positions.getStartPosition(unit, tree);
      long end = positions.getEndPosition(unit, tree);
      if (end >= 0) { // Else made by the compiler, not written.
        int lines = (int) (map.getLineNumber(end) - map.getLineNumber(start) + 1);
        if (lines > most) {
          found.merge(path + "." + tree.getName(), lines, Math::max);
        }
      }
      return super.visitMethod(tree, nothing);
    }
  }
}
