package io.pontoon.ops.cli;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.LogConfig;
import io.pontoon.common.config.MirrorConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.tls.Tls;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.mirror.FollowerProfile;
import io.pontoon.ops.mirror.FollowerProfile.ServerModule;
import io.pontoon.ops.mirror.follow.Follower;
import io.pontoon.ops.mirror.follow.MemoryBound;
import io.pontoon.ops.mirror.follow.SourceRecord;
import io.pontoon.ops.mirror.serve.Mirror;
import io.pontoon.ops.objectstore.ArchiveOptions;
import io.pontoon.ops.objectstore.ObjectStore;
import io.pontoon.ops.objectstore.Sealer;
import io.pontoon.ops.process.Components;
import io.pontoon.ops.process.Logging;
import io.pontoon.ops.process.MemoryFit;
import io.pontoon.ops.process.ProcessText;
import io.pontoon.ops.process.Shutdown;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon mirror}: follows an archive, and acts as a Redis master. */
@NullMarked
@Command(
    name = "mirror",
    description = {
      "Follow an archive, and feed Redis, Valkey or a standby cluster as their master.",
      "It holds all data, in memory or with tiering, and runs until it is stopped."
    },
    footer = "Variables such as PONTOON_REQUIREPASS and PONTOON_MIRROR_PORT give settings too.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:stopped by a signal",
      "1:a port is in use, there is no such archive, its data cannot be mirrored, or it needs"
          + " --timeline or --allow-empty",
      "2:asked wrongly",
      "10:the archive is damaged, or the store, the key or the data directory cannot be used",
      "78:a setting is wrong"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields.
final class MirrorCommand implements Callable<Integer> {
  private CommandSpec spec;

  @Parameters(paramLabel = "URL", arity = "0..1", description = ArchiveCommand.URL)
  private @Nullable String url;

  @Option(
      names = "--for",
      paramLabel = "SERVER-VERSION",
      description = "The followers' version, such as redis-8.8 or valkey-9.1 (default: Pontoon).")
  private @Nullable String server;

  @Option(
      names = "--modules",
      paramLabel = "NAME",
      split = ",",
      description = "With --for: their modules, of json, bloom, timeseries and search.")
  private List<String> modules = new ArrayList<>();

  @Option(
      names = "--skip-unsupported",
      description = "Leave out keys whose type the followers lack, instead of stopping.")
  private boolean skipsUnsupported;

  @Option(
      names = "--timeline",
      paramLabel = "ID",
      description =
          "The timeline, if the archive has several, or another one than at the last start.")
  private @Nullable String timeline;

  @Option(
      names = "--allow-empty",
      description = "Pass on a flush that removes nearly all keys, instead of stopping.")
  private boolean allowsEmpty;

  @Mixin private ArchiveOptions archive;

  /** Called by picocli, which has no annotation for options that come from a table. */
  @Spec
  void addFlags(CommandSpec command) {
    spec = command;
    ServeCommand.addSettings(command, MirrorConfig.SCHEMA);
  }

  @Override
  public Integer call() throws StartupException {
    FollowerProfile profile = profile();
    MirrorConfig config =
        MirrorConfig.read(
            ProcessText.environment(), ServeCommand.given(spec, MirrorConfig.SCHEMA.settings()));
    Logging.toConsole();
    Logging.configure(config.get(LogConfig.LEVEL), Optional.empty(), config.get(LogConfig.FILE));
    long dataMax = config.get(MirrorConfig.TIERING_DATA_MAX);
    long memory = MemoryFit.ofMirror(config.get(MirrorConfig.MEMORY_MAX), dataMax > 0);
    Tls tls = Tls.open(config.tls()).watch();
    Mirror.Options options =
        new Mirror.Options(config, profile.server(), memory, password(config), tls.clients());
    try (ObjectStore store = archive.open(url)) {
      Sealer sealer = archive.reader();
      serve(
          options,
          tls,
          (temp, progress) -> {
            Timeline found = Timeline.only(Timeline.named(store, sealer, timeline));
            Path directory = config.get(MirrorConfig.DATA_DIR);
            SourceRecord source =
                new SourceRecord(directory, found.id(), timeline != null, allowsEmpty);
            return new Follower(
                found, profile, MemoryBound.of(memory, dataMax, temp), source, temp, progress);
          });
    }
    return 0;
  }

  private void serve(Mirror.Options options, Tls tls, Mirror.StateSource source)
      throws StartupException {
    PrintWriter out = spec.commandLine().getOut();
    Shutdown shutdown = Shutdown.install(out);
    Mirror mirror =
        shutdown.closing(Mirror.start(options, source, cause -> shutdown.fail(failure(cause))));
    out.println("mirror listens on port " + mirror.port());
    String bind = options.config().get(MirrorConfig.METRICS_BIND);
    int port = options.config().get(MirrorConfig.METRICS_PORT);
    try {
      if (port != Components.OFF) {
        String name = "mirror" + mirror.port();
        Components.Running metrics =
            shutdown.closing(
                Components.metrics(
                    bind, port, name, List.of(mirror), tls, shutdown::isAsked, () -> false));
        out.println("metrics: http://" + HostPort.text(bind, metrics.port()) + "/metrics");
      }
    } catch (StartupException refused) {
      shutdown.closeAll();
      throw refused;
    }
    out.flush();
    shutdown.serveUntilAsked();
  }

  static StartupException failure(Throwable cause) {
    if (cause instanceof IOException damage && ArchiveException.isDamage(damage)) {
      // The archive's errors name a remedy for restores, which a mirror cannot use.
      String remedy = "run the archiver with a short archive.base-every until it has taken a base";
      String text = ErrorText.of(damage).replace("restore a point that does not need it", remedy);
      return StartupException.storage("mirror: " + text, cause);
    }
    return cause instanceof IOException known
        ? ArchiveCommand.failure("mirror", known)
        : new StartupException("mirror: " + cause, cause);
  }

  private static @Nullable String password(MirrorConfig config) throws StartupException {
    Path file = config.get(MirrorConfig.PASSWORD_FILE);
    String password =
        file.toString().isEmpty()
            ? config.get(MirrorConfig.REQUIREPASS)
            : AccessOptions.firstLine(file);
    return password.isEmpty() ? null : password;
  }

  private FollowerProfile profile() {
    if (server == null && !modules.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--modules needs --for");
    } else if (server == null) {
      return FollowerProfile.PONTOON;
    }
    Set<ServerModule> named = EnumSet.noneOf(ServerModule.class);
    modules.stream().filter(name -> !name.isBlank()).forEach(name -> named.add(module(name)));
    try {
      return new FollowerProfile(RdbTarget.parse(server), named, skipsUnsupported);
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), "--for: " + invalid.getMessage(), invalid);
    }
  }

  private ServerModule module(String name) {
    try {
      return ServerModule.valueOf(name.strip().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new ParameterException(
          spec.commandLine(),
          "--modules: '" + name + "' is not json, bloom, timeseries or search",
          unknown);
    }
  }
}
