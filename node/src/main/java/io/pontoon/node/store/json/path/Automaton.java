package io.pontoon.node.store.json.path;

import io.pontoon.node.store.json.text.Slice;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a {@link RegexProgram} matches anywhere in one text. It is a lazy DFA: each set of
 * instructions that it reaches becomes a cached state, so most characters cost one lookup. Its
 * results are exactly those of RE2/J 1.8, so that old log entries replay as they did, unless it is
 * created with {@code followsUnicode}.
 */
@NullMarked
public final class Automaton {
  // The bits of RE2/J's empty-width assertions that can hold at a position in the text.
  private static final int BEGIN_LINE = 1;
  private static final int END_LINE = 2;
  private static final int BEGIN_TEXT = 4;
  private static final int END_TEXT = 8;
  static final int WORD_BOUNDARY = 16;
  static final int NO_WORD_BOUNDARY = 32;

  private static final int END = -1;
  private static final int DECODED_AT_ONCE = 4096;

  /**
   * The most cached transitions, which take a few megabytes. Further ones are computed each time.
   */
  static final int TRANSITIONS_MAX = 4096;

  /**
   * A state of the DFA: the instructions that are active after the last character, and the cached
   * transitions to other states.
   */
  private record State(BitSet instructions, Map<Integer, State> transitions) {}

  private final RegexProgram program;
  private final boolean followsUnicode;
  private final Map<BitSet, State> states = new LinkedHashMap<>();
  private final State start = new State(new BitSet(), new LinkedHashMap<>());
  private final int[] stack;

  /**
   * For each instruction, the matching step in which it was last visited. Likewise, {@link
   * #testedIn} holds the step in which each character class was last tested.
   */
  private final int[] visitedIn;

  private final int[] testedIn;
  private final boolean[] accepts;
  private int step;
  private int transitions;
  private boolean readsBytes;
  private LongConsumer work = _ -> {};

  Automaton(RegexProgram program) {
    this(program, false);
  }

  /**
   * Creates an automaton for one text.
   *
   * @param followsUnicode if true, word boundaries recognize non-ASCII letters, and only position 0
   *     counts as the beginning of the text. If false, the automaton imitates RE2/J, which also
   *     treats the position after each non-ASCII character as a beginning.
   */
  Automaton(RegexProgram program, boolean followsUnicode) {
    this.followsUnicode = followsUnicode;
    this.program = program;
    stack = new int[2 * program.operations.length + 1];
    visitedIn = new int[program.operations.length];
    testedIn = new int[program.classes.size()];
    accepts = new boolean[testedIn.length];
  }

  /**
   * Creates an automaton that can be reused for any number of texts, and treats each byte as a
   * character.
   *
   * @param sharers the number of automata among which the limit on cached transitions is divided
   * @param work receives the cost in steps of each transition that is computed
   */
  public static Automaton ofBytes(com.google.re2j.Pattern pattern, int sharers, LongConsumer work) {
    Automaton automaton = new Automaton(new RegexProgram(pattern));
    automaton.readsBytes = true;
    automaton.transitions = TRANSITIONS_MAX - TRANSITIONS_MAX / sharers;
    automaton.work = work;
    return automaton;
  }

  /** Whether a text is valid UTF-8. RE2/J reads other texts in a nonstandard way. */
  static boolean canRead(Slice text) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer in = text.asKey();
    CharBuffer out = CharBuffer.allocate(Math.min(text.length() + 2, DECODED_AT_ONCE));
    CoderResult result;
    do {
      result = decoder.decode(in, out.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }

  public boolean finds(Slice text) {
    boolean isAnchored = (program.startCondition & BEGIN_TEXT) != 0;
    State state = start;
    byte[] bytes = text.bytes();
    int before = END;
    for (int at = text.from(); ; ) {
      int rune = at == text.to() ? END : bytes[at++] & 0xff;
      if (rune >= 0x80 && !readsBytes) {
        int following = rune >= 0xf0 ? 3 : rune >= 0xe0 ? 2 : 1;
        for (rune &= 0x3f >> following; following > 0; following--) {
          rune = (rune << 6) | (bytes[at++] & 0x3f);
        }
      }
      state = advance(state, conditions(before, rune), rune);
      if (state == null) {
        return true;
      } else if (rune == END || (isAnchored && state.instructions.isEmpty())) {
        return false;
      }
      before = rune;
    }
  }

  /**
   * The empty-width assertions that hold between two characters. RE2/J treats the position after
   * any non-ASCII character as the beginning of the text.
   */
  private int conditions(int before, int after) {
    return (before == END || (before >= 0x80 && !followsUnicode && !readsBytes)
            ? BEGIN_TEXT | BEGIN_LINE
            : 0)
        | (before == '\n' ? BEGIN_LINE : 0)
        | (after == END ? END_TEXT | END_LINE : 0)
        | (after == '\n' ? END_LINE : 0)
        | (isWord(before) == isWord(after) ? NO_WORD_BOUNDARY : WORD_BOUNDARY);
  }

  private boolean isWord(int rune) {
    if (rune >= 0x80) {
      return followsUnicode && program.testsWords && UnicodeClasses.isWord(rune);
    }
    return rune == '_' || (rune >= 0 && Character.isLetterOrDigit(rune));
  }

  /**
   * The state that follows {@code from} after the character {@code rune}; null if a match ends
   * before that character.
   */
  private @Nullable State advance(State from, int conditions, int rune) {
    int key = rune * 2 * NO_WORD_BOUNDARY + conditions;
    State known = from.transitions.get(key);
    if (known != null) {
      return known;
    }
    work.accept(program.operations.length);
    BitSet reached = follow(from.instructions, conditions, rune);
    if (reached == null) {
      return null;
    } else if (transitions == TRANSITIONS_MAX) {
      State kept = states.get(reached);
      return kept != null ? kept : new State(reached, Map.of());
    }
    State next = states.computeIfAbsent(reached, _ -> new State(reached, new LinkedHashMap<>()));
    from.transitions.put(key, next);
    transitions++;
    return next;
  }

  private @Nullable BitSet follow(BitSet from, int conditions, int rune) {
    int[] operations = program.operations;
    long[] reached = new long[Math.ceilDiv(operations.length, Long.SIZE)];
    int size = 0;
    stack[size++] = program.start;
    for (int i = from.nextSetBit(0); i >= 0; i = from.nextSetBit(i + 1)) {
      stack[size++] = i;
    }
    step++;
    while (size > 0) {
      // Instruction 0 always fails.
      for (int at = stack[--size]; at != 0 && visitedIn[at] != step; ) {
        visitedIn[at] = step;
        int operation = operations[at];
        int argument = program.arguments[at];
        at = program.next[at];
        if (operation >= RegexProgram.RUNE) {
          if (at != 0 && rune != END && accepts(argument, rune)) {
            reached[at / Long.SIZE] |= 1L << at;
          }
          break;
        } else if (operation == RegexProgram.ALT || operation == RegexProgram.ALT_MATCH) {
          stack[size++] = argument;
        } else if (operation == RegexProgram.MATCH) {
          return null;
        } else if (operation == RegexProgram.FAIL
            || (operation == RegexProgram.EMPTY_WIDTH && (argument & ~conditions) != 0)) {
          break;
        }
      }
    }
    return BitSet.valueOf(reached);
  }

  private boolean accepts(int characterClass, int rune) {
    if (testedIn[characterClass] != step) {
      testedIn[characterClass] = step;
      accepts[characterClass] = program.classes.get(characterClass).test(rune);
    }
    return accepts[characterClass];
  }
}
