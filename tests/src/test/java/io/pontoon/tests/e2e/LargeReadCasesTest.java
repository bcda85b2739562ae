package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Makes a new command that only reads get a case in {@code large-replies.txt}. */
class LargeReadCasesTest {
  @Test
  void everyReadHasACase() {
    List<String> texts =
        LargeReadCases.all().stream()
            .map(each -> each.text().toLowerCase(Locale.ROOT) + " ")
            .toList();
    List<String> missing =
        CommandTable.standard().rows().stream()
            .filter(row -> row.has(CommandSpec.Flag.READONLY) && !row.isInternal())
            .map(row -> row.title().toLowerCase(Locale.ROOT).replace('|', ' ') + " ")
            .filter(name -> texts.stream().noneMatch(text -> text.startsWith(name)))
            .toList();
    assertEquals(List.of(), missing);
  }
}
