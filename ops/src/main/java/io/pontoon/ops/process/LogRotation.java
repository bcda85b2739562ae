package io.pontoon.ops.process;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.NullMarked;

/**
 * Renames a full log to {@code FILE.1}, that to {@code FILE.2}, and so on. Logback's own policy
 * reads the path as a pattern, and fails on a percent sign in it.
 */
@NullMarked
final class LogRotation extends RollingPolicyBase {
  private static final int OLD_FILES = 3;

  private final Path file;

  LogRotation(Path file) {
    this.file = file;
  }

  @Override
  public void rollover() {
    try {
      for (int age = OLD_FILES; age > 0; age--) {
        Path newer = age == 1 ? file : Path.of(file + "." + (age - 1));
        if (Files.isRegularFile(newer)) {
          Files.move(newer, Path.of(file + "." + age), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    } catch (IOException e) {
      throw new RolloverFailure("cannot rotate " + file, e);
    }
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }
}
