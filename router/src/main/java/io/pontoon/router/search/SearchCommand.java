package io.pontoon.router.search;

import org.jspecify.annotations.NullMarked;

/** The handler of one FT command. */
@NullMarked
@FunctionalInterface
public interface SearchCommand {
  /**
   * Ends with {@link SearchCall#reply} or a {@link SearchException}, now or in a callback of the
   * call. It is run again if the catalog turns out to have changed.
   */
  void run(SearchCall call);
}
