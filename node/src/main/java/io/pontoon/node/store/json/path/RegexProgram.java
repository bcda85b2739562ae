package io.pontoon.node.store.json.path;

import com.google.re2j.Pattern;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The instructions to which RE2/J has compiled a pattern, as arrays for an {@link Automaton}. The
 * library does not publish them, so they are read by reflection; a test compares both matchers.
 */
@NullMarked
final class RegexProgram {
  // RE2/J's operations. Those from RUNE on consume a character.
  static final int ALT = 1;
  static final int ALT_MATCH = 2;
  static final int EMPTY_WIDTH = 4;
  static final int FAIL = 5;
  static final int MATCH = 6;
  static final int RUNE = 8;
  private static final int RUNE1 = 9;
  private static final int RUNE_ANY = 10;

  private static final Field RE2 = field("Pattern", "re2");
  private static final Field CONDITION = field("RE2", "cond");
  private static final Field PROGRAM = field("RE2", "prog");
  private static final Field START = field("Prog", "start");
  private static final Field INSTRUCTIONS = field("Prog", "inst");
  private static final Field OPERATION = field("Inst", "op");
  private static final Field OUT = field("Inst", "out");
  private static final Field ARGUMENT = field("Inst", "arg");
  private static final Field RUNES = field("Inst", "runes");
  private static final Method MATCH_RUNE =
      member("Inst", type -> type.getDeclaredMethod("matchRune", int.class));

  final int start;

  /** The empty-width assertions that must hold at the beginning of every match. */
  final int startCondition;

  /** Whether any instruction asks for a word boundary or its absence. */
  final boolean testsWords;

  final int[] operations;
  final int[] next;

  /**
   * Each instruction's argument: the other branch, the condition, or a character's index in {@link
   * #classes}.
   */
  final int[] arguments;

  /** The distinct character classes that the instructions test. */
  final List<IntPredicate> classes = new ArrayList<>();

  private record ClassKey(int operation, int flags, IntBuffer ranges) {}

  private interface Access<F, T> {
    T of(F from) throws ReflectiveOperationException;
  }

  RegexProgram(Pattern pattern) {
    Object re2 = read(pattern, RE2::get);
    Object program = read(re2, PROGRAM::get);
    Object[] instructions = (Object[]) read(program, INSTRUCTIONS::get);
    start = read(program, START::getInt);
    startCondition = read(re2, CONDITION::getInt);
    operations = new int[pattern.programSize()];
    next = new int[operations.length];
    arguments = new int[operations.length];
    Map<ClassKey, Integer> known = new LinkedHashMap<>();
    for (int i = 0; i < operations.length; i++) {
      Object instruction = instructions[i];
      int operation = read(instruction, OPERATION::getInt);
      operations[i] = operation;
      next[i] = read(instruction, OUT::getInt);
      arguments[i] = read(instruction, ARGUMENT::getInt);
      if (operation >= RUNE) {
        int[] runes = (int[]) read(instruction, RUNES::get);
        ClassKey key = new ClassKey(operation, arguments[i], IntBuffer.wrap(runes));
        arguments[i] = known.computeIfAbsent(key, _ -> addClass(instruction, operation, runes));
      }
    }
    int boundaries = Automaton.WORD_BOUNDARY | Automaton.NO_WORD_BOUNDARY;
    testsWords =
        IntStream.range(0, operations.length)
            .anyMatch(i -> operations[i] == EMPTY_WIDTH && (arguments[i] & boundaries) != 0);
  }

  private int addClass(Object instruction, int operation, int[] runes) {
    classes.add(
        switch (operation) {
          case RUNE -> rune -> (Boolean) read(instruction, each -> MATCH_RUNE.invoke(each, rune));
          case RUNE1 -> rune -> rune == runes[0];
          case RUNE_ANY -> _ -> true;
          default -> rune -> rune != '\n';
        });
    return classes.size() - 1;
  }

  private static Field field(String type, String name) {
    return member(type, found -> found.getDeclaredField(name));
  }

  private static <T extends AccessibleObject> T member(String type, Access<Class<?>, T> access) {
    T member = read(type, name -> access.of(Class.forName("com.google.re2j." + name)));
    member.setAccessible(true);
    return member;
  }

  private static <F, T> T read(F from, Access<F, T> access) {
    try {
      return access.of(from);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of RE2/J has unexpected internal fields", e);
    }
  }
}
