package io.pontoon.tests.network;

import io.pontoon.tests.verify.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandleProxies;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Compiles the package's C sources, and makes the system call that Java lacks. */
@NullMarked
final class NativeParts {
  private static final int CLONE_NEWNET = 0x40000000;
  private static final int READ_ONLY = 0;

  /** The C function {@code open}. A proxy needs a public interface. */
  public interface Open {
    int call(MemorySegment path, int flags);
  }

  private NativeParts() {}

  /** Compiles a resource of this package into {@code output}. */
  static Path compile(String source, Path output, String... options) throws IOException {
    Path copy = output.resolveSibling(source);
    try (InputStream in = Objects.requireNonNull(NativeParts.class.getResourceAsStream(source))) {
      Files.writeString(copy, new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
    List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-o", output.toString()));
    command.addAll(List.of(options));
    command.add(copy.toString());
    Commands.run(command);
    return output;
  }

  /** Moves the calling thread into the network namespace that this file stands for. */
  static void enterNamespace(Path namespace) throws IOException {
    ValueLayout integer = ValueLayout.JAVA_INT;
    IntBinaryOperator setns = function(IntBinaryOperator.class, "setns", integer, integer);
    IntUnaryOperator close = function(IntUnaryOperator.class, "close", integer);
    Open open = function(Open.class, "open", ValueLayout.ADDRESS, integer);
    try (Arena arena = Arena.ofConfined()) {
      int file = open.call(arena.allocateFrom(namespace.toString()), READ_ONLY);
      boolean hasEntered = setns.applyAsInt(file, CLONE_NEWNET) == 0;
      boolean isClosed = close.applyAsInt(file) == 0;
      if (!hasEntered || !isClosed) {
        throw new IOException("cannot enter the network namespace " + namespace);
      }
    }
  }

  /** Binds a function of the C library that returns an {@code int}. */
  @SuppressWarnings("restricted")
  private static <T> T function(Class<T> type, String name, ValueLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return MethodHandleProxies.asInterfaceInstance(
        type,
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow(name),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters)));
  }
}
