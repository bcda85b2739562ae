package io.pontoon.common.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisProcessTest {
  @Test
  void anotherVersionIsSkippedWithTheRemedy(@TempDir Path directory) throws IOException {
    Path program = directory.resolve("redis-server");
    assertTrue(RedisProcess.reasonToSkip(program, "7.0").orElseThrow().contains("not installed"));
    Files.writeString(program, "#!/bin/sh\necho 'Redis server v=8.2.1 bits=64'\n");
    assertTrue(program.toFile().setExecutable(true));
    assertEquals(Optional.empty(), RedisProcess.reasonToSkip(program, "7.0", "8.2"));
    String reason = RedisProcess.reasonToSkip(program, "7.0").orElseThrow();
    assertTrue(reason.matches("needs Redis 7.0, but .* is version 8.2; run .ci/install.*"), reason);
  }
}
