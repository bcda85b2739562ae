package io.pontoon.common.script;

import io.pontoon.common.lua.vm.Arguments;
import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Traceable;
import java.util.ArrayList;
import java.util.List;

/** What the functions of {@code redis} keep for one run. */
final class RunContext extends Traceable {
  final PendingCommand command = new PendingCommand();
  final List<String> log = new ArrayList<>();
  boolean resp3;

  /** Null unless a library is being loaded. */
  Registrations registrations;

  static RunContext of(Arguments args) {
    return (RunContext) args.machine().host();
  }

  @Override
  protected void trace(Census census) {
    census.add(registrations);
  }
}
