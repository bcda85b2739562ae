package io.pontoon.common.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.acl.User;
import io.pontoon.common.command.KeyCursor;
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

  /** Whether the global {@code server} exists, and whether the run has read it. */
  boolean knowsServer = true;

  boolean usedServer;
  Permissions permissions = User.OPEN_DEFAULT.permissions();

  /** Null unless a library is being loaded. */
  Registrations registrations;

  static RunContext of(Arguments args) {
    return (RunContext) args.machine().host();
  }

  /** Whether the script's user may run the latest command. */
  boolean isPermitted() {
    return permissions.isUnrestricted()
        || permissions.check(command.spec, command.args, new KeyCursor()) == null;
  }

  @Override
  protected void trace(Census census) {
    census.add(registrations);
  }
}
