package io.pontoon.tests.arch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * During a rolling upgrade, this build and the last release decode each other's messages. At a
 * release, {@code -Dpontoon.messages.write=true} records its fields.
 */
@Tag("integration")
class ReleasedMessagesTest {
  private static final Path RELEASED = Path.of("src/test/resources/released-messages.txt");

  @Test
  void releasedFieldsKeepTheirTypesAndNewOnesAreOptional() throws IOException {
    Map<String, String> current = MessageFields.all();
    if (Boolean.getBoolean("pontoon.messages.write")) {
      Files.write(
          RELEASED,
          current.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList());
    }
    Map<String, String> released = new TreeMap<>();
    for (String line : Files.readAllLines(RELEASED)) {
      String[] words = line.split(" ", 2);
      released.put(words[0], words[1]);
    }
    assertFalse(released.isEmpty());
    List<String> breaks = new ArrayList<>();
    released.forEach((field, type) -> {
      if (!type.equals(current.get(field))) {
        breaks.add(field + " was " + type + ", and is " + current.get(field));
      }
    });
    current.forEach((field, type) -> {
      boolean extendsReleased = released.containsKey(field.replaceFirst("\\d+$", "1"));
      if (extendsReleased
          && !released.containsKey(field)
          && type.startsWith(MessageFields.REQUIRED)) {
        breaks.add(field + " is new, so its record needs a constant with @WhenAbsent");
      }
    });
    assertEquals(List.of(), breaks);
  }
}
