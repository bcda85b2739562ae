package io.pontoon.node.command.type;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Pages;
import org.jspecify.annotations.NullMarked;

/**
 * A type that Redis implements in a module. A stored value of such a type has at least one byte.
 * That first byte is {@link Pages#PAGED} if and only if the value has pages. A value with pages
 * begins with the header that {@link Pages#writeHead} writes. Types that store their values as
 * sorted sets are exempt from this header rule.
 */
@NullMarked
public interface ModuleDataType extends DataType {
  ModuleType module();

  /** Binds the type's commands. */
  void bind(Binder binder);

  /**
   * Reads and validates a dumped value without changing anything. The returned action stores it
   * without an expiry under the key in argument 0, which is absent by then.
   *
   * @throws io.pontoon.common.rdb.RdbException if the value is damaged
   * @throws TooLargeException if it exceeds a limit
   */
  Runnable restore(Execution x, ModuleInput in);

  /** Rejects a dumped value that is valid but exceeds a limit. The message is the error reply. */
  final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TooLargeException(String reply) {
      super(reply, null, false, false);
    }
  }

  @Override
  default String name() {
    return module().typeName();
  }

  /** Redis reports every module value as raw. */
  @Override
  default String encoding(Execution x, long entry) {
    return "raw";
  }
}
