package io.pontoon.tests.sim.oracle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyNames;
import io.pontoon.common.resp.Args;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * One command in one database. Words are ISO 8859-1 text.
 *
 * @param words the command's name and its arguments, as a client sends them
 * @param args the arguments as a node gets them, with the database in each key's name
 */
@NullMarked
record Call(int database, CommandSpec row, List<String> words, Args args) {
  private static final int SHOWN_MAX = 40;

  static Call of(int database, String... words) {
    return of(database, List.of(words));
  }

  static Call of(int database, List<String> words) {
    Args args = Args.of(words.stream().skip(1).map(word -> word.getBytes(ISO_8859_1)).toList());
    CommandSpec row = CommandTable.standard().find(words.getFirst()).refine(args);
    return new Call(database, row, words, new KeyNames().of(database, row, args));
  }

  boolean is(String name) {
    return row.name().equals(name);
  }

  /** The positions of the keys among the words. */
  List<Integer> keyPositions() {
    List<Integer> positions = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    cursor.reset(row, args);
    while (cursor.next()) {
      positions.add(cursor.index() + 1);
    }
    return positions;
  }

  /** The keys as the client names them. */
  List<String> keys() {
    return keyPositions().stream().map(words::get).toList();
  }

  /** The keys in their stored form, which includes the database. */
  List<String> storedKeys() {
    return keyPositions().stream().map(position -> args.text(position - 1)).toList();
  }

  /** Whether the command blocks when it finds nothing, outside of transactions and scripts. */
  boolean mayBlock() {
    return row.has(CommandSpec.Flag.BLOCKING)
        && (!row.group().equals("stream") || words.contains("BLOCK"));
  }

  /** Shortens a text and escapes its binary bytes, for messages. */
  static String shown(String text) {
    String head = text.length() > SHOWN_MAX ? text.substring(0, SHOWN_MAX) + "..." : text;
    return head.isEmpty() ? "''" : head.replaceAll("[^ -~]", "?");
  }

  @Override
  public String toString() {
    return words.stream().map(Call::shown).collect(Collectors.joining(" "));
  }
}
