package io.pontoon.common.env;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The host under which a process that listens on some address is shown to users. */
@NullMarked
public final class OwnHost {
  private static final Set<String> ALL_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");

  private OwnHost() {}

  /**
   * Returns the machine's or pod's name for a process that listens on all addresses, and otherwise
   * the address. It asks no name server, which could delay the start.
   */
  public static String of(String bind) {
    String name = ALL_ADDRESSES.contains(bind) ? machineName() : "";
    return name.matches("[\\w.-]{1,253}") ? name : bind;
  }

  private static String machineName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException notLinux) {
      return Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
    }
  }
}
