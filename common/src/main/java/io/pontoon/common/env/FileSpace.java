package io.pontoon.common.env;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/**
 * The system calls for files that Java lacks: reserving and freeing disk space, and advice on a
 * mapping.
 */
final class FileSpace {
  private static final int WRITE_ONLY = 1;
  private static final int NO_SPACE = 28;
  private static final int QUOTA_EXCEEDED = 122;

  // The commands and arguments of fcntl.
  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_WRLCK = 1;
  private static final int F_UNLCK = 2;
  private static final int SIGURG = 23;

  private static final MethodHandle OPEN =
      bind(
          "open",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle ALLOCATE =
      bind(
          "posix_fallocate",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG));
  private static final MethodHandle CLOSE =
      bind("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  private static final MethodHandle CONTROL =
      bind(
          "fcntl",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle TRUNCATE =
      bind(
          "ftruncate",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG));
  private static final MethodHandle ADVISE =
      bind(
          "madvise",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));
  private static final MethodHandle ADVISE_WITH_ERROR =
      bind(
          "madvise",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT),
          Linker.Option.captureCallState("errno"));
  private static final MethodHandle PAGE_SIZE =
      bind("getpagesize", FunctionDescriptor.of(ValueLayout.JAVA_INT));
  private static final int USUAL_PAGE = 4096;

  private FileSpace() {}

  static int pageBytes() {
    try {
      return PAGE_SIZE == null ? USUAL_PAGE : (int) PAGE_SIZE.invokeExact();
    } catch (Throwable broken) {
      throw asError(broken);
    }
  }

  /** Calls {@code madvise}; returns false if it fails, or the system is not Linux. */
  static boolean advise(long address, long bytes, int advice) {
    try {
      return ADVISE != null && (int) ADVISE.invokeExact(address, bytes, advice) == 0;
    } catch (Throwable broken) {
      throw asError(broken);
    }
  }

  /** As {@link #advise} on Linux, but slower; returns the {@code errno} of a failure, or 0. */
  static int adviceError(long address, long bytes, int advice) {
    StructLayout layout = Linker.Option.captureStateLayout();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(layout);
      int result = (int) ADVISE_WITH_ERROR.invokeExact(state, address, bytes, advice);
      long errno = layout.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
      return result == 0 ? 0 : state.get(ValueLayout.JAVA_INT, errno);
    } catch (Throwable broken) {
      throw asError(broken);
    }
  }

  /** A method handle declares Throwable, but these throw only errors. */
  private static Error asError(Throwable broken) {
    return broken instanceof Error e ? e : new AssertionError(broken);
  }

  /**
   * Returns false when this system cannot do it; the file may have grown then, or not.
   *
   * @throws Disk.NoSpaceException when there is no room for so much
   */
  static boolean reserve(Path path, long size) throws IOException {
    if (OPEN == null || ALLOCATE == null || CLOSE == null) {
      return false;
    }
    int error;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment name = arena.allocateFrom(path.toString());
      int file = (int) OPEN.invokeExact(name, WRITE_ONLY);
      if (file < 0) {
        return false;
      }
      error = (int) ALLOCATE.invokeExact(file, 0L, size);
      int ignored = (int) CLOSE.invokeExact(file);
    } catch (Throwable broken) {
      throw asError(broken);
    }
    if (error == NO_SPACE || error == QUOTA_EXCEEDED) {
      throw new Disk.NoSpaceException(path.toString());
    }
    return error == 0;
  }

  /** Removes the name of a file, and returns whether the file may then be shortened. */
  interface Unlink {
    boolean run() throws IOException;
  }

  /**
   * Runs {@code unlink}, and then shortens the file step by step unless any process has it open or
   * mapped. Returns the number of steps, which is 0 where the system cannot tell who has it open.
   */
  static int freeInSteps(Path path, long size, long step, Unlink unlink) throws IOException {
    if (OPEN == null || CONTROL == null || TRUNCATE == null || CLOSE == null) {
      unlink.run();
      return 0;
    }
    int steps = 0;
    try (Arena arena = Arena.ofConfined()) {
      int file = (int) OPEN.invokeExact(arena.allocateFrom(path.toString()), WRITE_ONLY);
      try {
        if (unlink.run() && file >= 0 && isOnlyDescriptor(file)) {
          for (long left = size - step;
              left > 0 && (int) TRUNCATE.invokeExact(file, left) == 0;
              left -= step) {
            steps++;
          }
        }
      } finally {
        int ignored = file < 0 ? 0 : (int) CLOSE.invokeExact(file);
      }
    } catch (IOException | RuntimeException ofUnlink) {
      throw ofUnlink;
    } catch (Throwable broken) {
      throw asError(broken);
    }
    return steps;
  }

  /**
   * Linux grants a write lease only to the sole user of a file. A broken lease raises SIGIO, which
   * would end the process, so a signal that is ignored by default takes its place.
   */
  private static boolean isOnlyDescriptor(int file) throws Throwable {
    return (int) CONTROL.invokeExact(file, F_SETSIG, SIGURG) == 0
        && (int) CONTROL.invokeExact(file, F_SETLEASE, F_WRLCK) == 0
        && (int) CONTROL.invokeExact(file, F_SETLEASE, F_UNLCK) == 0;
  }

  /** Null on systems other than Linux, where numbers and names mean other things. */
  @SuppressWarnings("restricted")
  private static MethodHandle bind(
      String name, FunctionDescriptor descriptor, Linker.Option... options) {
    if (!System.getProperty("os.name").startsWith("Linux")) {
      return null;
    }
    Linker linker = Linker.nativeLinker();
    return linker
        .defaultLookup()
        .find(name)
        .map(address -> linker.downcallHandle(address, descriptor, options))
        .orElse(null);
  }
}
