package io.pontoon.node.store.memory;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * Memory outside the heap by absolute address. An access costs neither a bounds nor a liveness
 * check; {@link CellArena#holds} makes up for that in assertions, which all tests run with.
 *
 * <p>Memory comes from the C library, not from {@link java.lang.foreign.ReplyArena}: that one
 * clears what it hands out and counts it against the heap's own limit for direct memory.
 */
public final class NativeMemory {
  /** The Linux page, and the least that {@link #discard} works on. */
  public static final int PAGE = 4096;

  private static final ValueLayout.OfLong LONG =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final ValueLayout.OfInt INT =
      ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private static final MemorySegment ALL = MemoryAccess.ALL;

  private static final MemoryAccess ACCESS = MemoryAccess.fastest();
  private static final MethodHandle GET_LONG = ACCESS.getter(ValueLayout.JAVA_LONG);
  private static final MethodHandle GET_INT = ACCESS.getter(ValueLayout.JAVA_INT);
  private static final MethodHandle GET_SHORT = ACCESS.getter(ValueLayout.JAVA_SHORT);
  private static final MethodHandle GET_BYTE = ACCESS.getter(ValueLayout.JAVA_BYTE);
  private static final MethodHandle PUT_LONG = ACCESS.setter(ValueLayout.JAVA_LONG);
  private static final MethodHandle PUT_INT = ACCESS.setter(ValueLayout.JAVA_INT);
  private static final MethodHandle PUT_SHORT = ACCESS.setter(ValueLayout.JAVA_SHORT);
  private static final MethodHandle PUT_BYTE = ACCESS.setter(ValueLayout.JAVA_BYTE);
  private static final MethodHandle COPY = ACCESS.copier();
  private static final long ARRAY_BASE = ACCESS.arrayBase();

  private static final MethodHandle ALIGNED =
      bind("aligned_alloc", FunctionDescriptor.of(LONG, LONG, LONG));
  private static final MethodHandle MALLOC = bind("malloc", FunctionDescriptor.of(LONG, LONG));
  private static final MethodHandle REALLOC =
      bind("realloc", FunctionDescriptor.of(LONG, LONG, LONG));
  private static final MethodHandle FREE = bind("free", FunctionDescriptor.ofVoid(LONG));
  private static final MethodHandle MADVISE =
      bind("madvise", FunctionDescriptor.of(INT, LONG, LONG, INT));
  private static final MethodHandle MALLOPT = bind("mallopt", FunctionDescriptor.of(INT, INT, INT));

  private static final boolean LINUX = System.getProperty("os.name").startsWith("Linux");
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;
  private static final int MADV_NOHUGEPAGE = 15;
  private static final int M_MMAP_THRESHOLD = -3;
  private static final int MMAP_FROM = 256 * 1024;
  private static final int LARGE = 16 << 20;

  /** Some ARM kernels have pages above {@link #PAGE}, and round the end of a range up to them. */
  private static final long SYSTEM_PAGE = LINUX ? systemPage() : PAGE;

  static {
    if (LINUX && MALLOPT != null) {
      // Else glibc raises the bound with each large block freed, and later ones stay in its heap
      // instead of going back to the system.
      call(MALLOPT, M_MMAP_THRESHOLD, MMAP_FROM);
    }
  }

  private NativeMemory() {}

  public static long getLong(long address) {
    try {
      return (long) GET_LONG.invokeExact(address);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static int getInt(long address) {
    try {
      return (int) GET_INT.invokeExact(address);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static int getShort(long address) {
    try {
      return (short) GET_SHORT.invokeExact(address) & 0xffff;
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static int getByte(long address) {
    try {
      return (byte) GET_BYTE.invokeExact(address) & 0xff;
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void putLong(long address, long value) {
    try {
      PUT_LONG.invokeExact(address, value);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void putInt(long address, int value) {
    try {
      PUT_INT.invokeExact(address, value);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void putShort(long address, int value) {
    try {
      PUT_SHORT.invokeExact(address, (short) value);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void putByte(long address, int value) {
    try {
      PUT_BYTE.invokeExact(address, (byte) value);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void copyIn(byte[] from, int offset, long to, int count) {
    Objects.checkFromIndexSize(offset, count, from.length);
    copy(from, ARRAY_BASE + offset, null, to, count);
  }

  public static void copyOut(long from, byte[] to, int offset, int count) {
    Objects.checkFromIndexSize(offset, count, to.length);
    copy(null, from, to, ARRAY_BASE + offset, count);
  }

  public static ByteBuffer view(long at, int count) {
    return ALL.asSlice(at, count).asByteBuffer();
  }

  public static void copy(long from, long to, long count) {
    copy(null, from, null, to, count);
  }

  private static void copy(Object from, long at, Object to, long toAt, long count) {
    try {
      COPY.invokeExact(from, at, to, toAt, count);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static boolean same(long one, long other, int count) {
    return MemorySegment.mismatch(ALL, one, one + count, ALL, other, other + count) < 0;
  }

  /**
   * As {@link #copy}, but a long copy takes no memory for its pages of zeros. The target must not
   * overlap the source, and must not lie in a file.
   */
  public static void copySparse(long from, long to, long count) {
    long copied = 0;
    if (count >= LARGE) {
      zero(to, count);
      for (long at = 0; at + PAGE <= count; at += PAGE) {
        if (getLong(from + at) == 0 && same(from + at, from + at + Long.BYTES, PAGE - Long.BYTES)) {
          copy(from + copied, to + copied, at - copied);
          copied = at + PAGE;
        }
      }
    }
    copy(from + copied, to + copied, count - copied);
  }

  /** The whole pages of a long range are given back instead: that takes no time and no memory. */
  public static void zero(long at, long count) {
    long from = at + SYSTEM_PAGE - 1 & -SYSTEM_PAGE;
    long to = at + count & -SYSTEM_PAGE;
    if (count >= LARGE && advise(from, to - from, MADV_DONTNEED)) {
      ALL.asSlice(at, from - at).fill((byte) 0);
      ALL.asSlice(to, at + count - to).fill((byte) 0);
    } else {
      ALL.asSlice(at, count).fill((byte) 0);
    }
  }

  /**
   * Memory whose content is undefined, at a multiple of {@code alignment}.
   *
   * @throws OutOfMemoryError when the system has no more: see {@link Keyspace} on why this must not
   *     be met at apply
   */
  public static long allocateAligned(long alignment, long bytes) {
    try {
      return checked((long) ALIGNED.invokeExact(alignment, bytes), bytes);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static long allocate(long bytes) {
    try {
      return checked((long) MALLOC.invokeExact(bytes), bytes);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  /**
   * Gives the block another length, keeping what fits; returns where it is now. Large blocks are
   * moved by the page table, not copied.
   */
  public static long reallocate(long address, long bytes) {
    try {
      return checked((long) REALLOC.invokeExact(address, bytes), bytes);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  public static void free(long address) {
    try {
      FREE.invokeExact(address);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  /** Gives the whole pages of a range back to the system; the addresses stay ours. */
  static void discard(long address, long bytes) {
    long from = address + SYSTEM_PAGE - 1 & -SYSTEM_PAGE;
    long to = address + bytes & -SYSTEM_PAGE;
    if (to > from) {
      advise(from, to - from, MADV_DONTNEED);
    }
  }

  /** Asks for huge pages, or refuses them also where the kernel uses them by default. */
  static void useHugePages(long address, long bytes, boolean huge) {
    advise(address, bytes, huge ? MADV_HUGEPAGE : MADV_NOHUGEPAGE);
  }

  private static long systemPage() {
    try {
      return (int) bind("getpagesize", FunctionDescriptor.of(INT)).invokeExact();
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  /**
   * Asks for 2 MiB pages: a look-up among millions of keys is bound by the translation of
   * addresses.
   */
  public static void preferHugePages(long address, long bytes) {
    advise(address, bytes, MADV_HUGEPAGE);
  }

  /** Returns whether the kernel has taken the advice. */
  private static boolean advise(long address, long bytes, int advice) {
    if (!LINUX) {
      return false;
    }
    try {
      // An old kernel may refuse the advice; the memory is as good as before then.
      return (int) MADVISE.invokeExact(address, bytes, advice) == 0;
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  private static void call(MethodHandle function, int first, int second) {
    try {
      int ignored = (int) function.invokeExact(first, second);
    } catch (Throwable e) {
      throw broken(e);
    }
  }

  private static long checked(long address, long bytes) {
    if (address == 0) {
      throw new OutOfMemoryError("the system refused " + bytes + " bytes for keys and values");
    }
    return address;
  }

  /** A method handle declares Throwable; nothing but an Error comes out of these. */
  private static Error broken(Throwable e) {
    return e instanceof Error error ? error : new AssertionError(e);
  }

  @SuppressWarnings("restricted")
  private static MethodHandle bind(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    SymbolLookup library = linker.defaultLookup();
    return library
        .find(name)
        .map(function -> linker.downcallHandle(function, plain(descriptor)))
        .orElse(null);
  }

  /** The linker takes the machine's own layouts only. */
  private static FunctionDescriptor plain(FunctionDescriptor descriptor) {
    java.lang.foreign.MemoryLayout[] arguments =
        descriptor.argumentLayouts().stream()
            .map(layout -> layout.byteSize() == 8 ? ValueLayout.JAVA_LONG : ValueLayout.JAVA_INT)
            .toArray(java.lang.foreign.MemoryLayout[]::new);
    return descriptor
        .returnLayout()
        .map(layout ->
            FunctionDescriptor.of(
                layout.byteSize() == 8 ? ValueLayout.JAVA_LONG : ValueLayout.JAVA_INT, arguments))
        .orElseGet(() -> FunctionDescriptor.ofVoid(arguments));
  }
}
