package io.pontoon.node.store.memory;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Method handles that read, write and copy little-endian memory by absolute address.
 *
 * <p>They use {@code sun.misc.Unsafe} where the JVM allows it, and a memory segment otherwise. Both
 * compile to the same instructions, but the JIT compilers inline dozens of methods for each access
 * to a segment, which makes a new process slow for much longer.
 */
@NullMarked
final class MemoryAccess {
  @SuppressWarnings("restricted")
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private static final MethodType COPY =
      MethodType.methodType(
          void.class, Object.class, long.class, Object.class, long.class, long.class);

  private final @Nullable Object unsafe;

  private MemoryAccess(@Nullable Object unsafe) {
    this.unsafe = unsafe;
  }

  static MemoryAccess bySegment() {
    return new MemoryAccess(null);
  }

  static MemoryAccess fastest() {
    if (ByteOrder.nativeOrder() != ByteOrder.LITTLE_ENDIAN) {
      return bySegment();
    }
    try {
      Field field = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
      field.setAccessible(true);
      MemoryAccess access = new MemoryAccess(field.get(null));
      access.arrayBase(); // This fails if the JVM denies Unsafe's memory access, or has removed it.
      return access;
    } catch (ReflectiveOperationException | RuntimeException unavailable) {
      return bySegment();
    }
  }

  /** The offset that {@link #copier} takes for the first element of a byte array. */
  long arrayBase() {
    try {
      return unsafe == null
          ? 0
          : (int)
              unsafe
                  .getClass()
                  .getMethod("arrayBaseOffset", Class.class)
                  .invoke(unsafe, byte[].class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A handle that takes an address, and returns the value there. */
  MethodHandle getter(ValueLayout layout) {
    return unsafe == null
        ? ofSegment(layout, VarHandle.AccessMode.GET)
        : bind(unsafe, "get" + name(layout), MethodType.methodType(layout.carrier(), long.class));
  }

  /** A handle that takes an address and a value, and stores the value. */
  MethodHandle setter(ValueLayout layout) {
    MethodType type = MethodType.methodType(void.class, long.class, layout.carrier());
    return unsafe == null
        ? ofSegment(layout, VarHandle.AccessMode.SET)
        : bind(unsafe, "put" + name(layout), type);
  }

  /**
   * A handle that takes a source, a destination and a length. The source and the destination are
   * each a byte array and an offset from {@link #arrayBase}, or null and an address. The caller
   * checks the bounds of arrays.
   */
  MethodHandle copier() {
    return unsafe == null ? bind(this, "copy", COPY) : bind(unsafe, "copyMemory", COPY);
  }

  void copy(@Nullable Object from, long at, @Nullable Object to, long toAt, long count) {
    MemorySegment.copy(segment(from), at, segment(to), toAt, count);
  }

  private static MemorySegment segment(@Nullable Object array) {
    return array == null ? ALL : MemorySegment.ofArray((byte[]) array);
  }

  private static MethodHandle ofSegment(ValueLayout layout, VarHandle.AccessMode mode) {
    VarHandle handle = layout.withByteAlignment(1).withOrder(ByteOrder.LITTLE_ENDIAN).varHandle();
    return handle.toMethodHandle(mode).bindTo(ALL);
  }

  private static String name(ValueLayout layout) {
    String type = layout.carrier().getName();
    return Character.toUpperCase(type.charAt(0)) + type.substring(1);
  }

  private static MethodHandle bind(Object receiver, String name, MethodType type) {
    try {
      return MethodHandles.lookup().bind(receiver, name, type);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
