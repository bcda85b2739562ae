package io.pontoon.tests.network;

import io.pontoon.tests.verify.Commands;
import io.pontoon.tests.verify.Namespaces;
import io.pontoon.tests.verify.Watchdog;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The hosts {@code db1} to {@code dbN}, their links and their disks. Their processes end when this
 * object is closed or the JVM ends; the directory stays. Any thread may call {@link #on}, and one
 * thread calls the other methods.
 */
@NullMarked
public final class Hosts implements AutoCloseable {
  private static final int HANGING = -1;

  /** Gives the command that follows its own {@code /etc/hosts}, which is in {@code $0}. */
  private static final String WITH_HOSTS_FILE = "mount --bind \"$0\" /etc/hosts && exec \"$@\"";

  private final Path directory;
  private final int count;
  private final boolean isIpv6;
  private final Watchdog watchdog;
  private final Process networkSwitch;
  private final BufferedReader answers;
  private final List<Path> namespaces = new ArrayList<>();
  private final Map<String, Process> processes = new LinkedHashMap<>();

  /** Creates hosts whose links and disks take no time. */
  public Hosts(Path directory, int count, boolean isIpv6) throws IOException {
    this.directory = Files.createDirectories(directory).toAbsolutePath();
    this.count = count;
    this.isIpv6 = isIpv6;
    NativeParts.compile("disk.c", diskLibrary(), "-shared", "-fPIC");
    Path program = NativeParts.compile("switch.c", this.directory.resolve("switch"));
    watchdog = new Watchdog(this.directory, true, null);
    networkSwitch =
        new ProcessBuilder(program.toString(), Integer.toString(count))
            .redirectErrorStream(true)
            .start();
    answers = networkSwitch.inputReader(StandardCharsets.UTF_8);
    try {
      configure();
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Why this user or system cannot create hosts; null if it can. */
  public static @Nullable String whyNot() {
    try {
      Commands.run(List.of("gcc", "--version"));
    } catch (IOException e) {
      return e.getMessage();
    }
    return Files.isWritable(Path.of("/dev/net/tun"))
        ? Namespaces.whyNot()
        : "/dev/net/tun is not writable";
  }

  private void configure() throws IOException {
    String descriptors = answers.readLine();
    if (descriptors == null || !descriptors.matches("[0-9 ]+")) {
      throw new IOException("the switch did not start: " + descriptors);
    }
    for (String descriptor : descriptors.strip().split(" ", -1)) {
      namespaces.add(Path.of("/proc/" + networkSwitch.pid() + "/fd/" + descriptor));
    }
    String ownName = Files.readString(Path.of("/proc/sys/kernel/hostname"));
    StringBuilder names = new StringBuilder("127.0.0.1 localhost " + ownName);
    for (int host : all()) {
      String commands =
          "ip link set lo up && ip link set eth0 txqueuelen 10000 up && ip address add %s/%s dev eth0"
              .formatted(address(host), isIpv6 ? "64" : "24");
      Commands.run(List.of("nsenter", "--net=" + namespace(host), "sh", "-c", commands));
      names.append(address(host)).append(' ').append(name(host)).append('\n');
      syncsTake(host, Duration.ZERO);
    }
    Files.writeString(directory.resolve("hosts"), names);
  }

  public List<Integer> all() {
    return IntStream.rangeClosed(1, count).boxed().toList();
  }

  /** The name by which the processes of all hosts know this one. */
  public static String name(int host) {
    return "db" + host;
  }

  /** A host's address, from a range that is reserved for documentation. */
  public String address(int host) {
    return isIpv6 ? "2001:db8::" + Integer.toHexString(host) : "192.0.2." + host;
  }

  private Path namespace(int host) {
    return namespaces.get(host - 1);
  }

  /** Sets both directions of the link between two hosts. */
  public void link(int one, int other, Link link) throws IOException {
    direction(one, other, link);
    direction(other, one, link);
  }

  /** Sets the links between a host and all others. */
  public void linksOf(int host, Link link) throws IOException {
    for (int other : all()) {
      link(host, other, link);
    }
  }

  /** Sets one direction of a link. */
  public void direction(int from, int to, Link link) throws IOException {
    String command =
        "%s %s %s %s %s %s\n"
            .formatted(
                from,
                to,
                link.roundTrip().toNanos() / 2_000,
                Math.round(link.loss() * 1e6),
                link.packetMax(),
                link.megabits());
    networkSwitch.getOutputStream().write(command.getBytes(StandardCharsets.US_ASCII));
    networkSwitch.getOutputStream().flush();
    String answer = answers.readLine();
    if (!"".equals(answer)) {
      throw new IOException("the switch has failed: " + answer);
    }
  }

  /** Sets how long each sync of the host's processes takes, and ends a hang. */
  public void syncsTake(int host, Duration time) throws IOException {
    writeDiskControl(host, Math.toIntExact(time.toNanos() / 1_000));
  }

  public void syncsHang(int host) throws IOException {
    writeDiskControl(host, HANGING);
  }

  private void writeDiskControl(int host, int micros) throws IOException {
    byte[] bytes = ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(micros).array();
    // The file is not truncated, because running processes have mapped it.
    Files.write(diskControl(host), bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private Path diskControl(int host) {
    return directory.resolve("disk" + host);
  }

  private Path diskLibrary() {
    return directory.resolve("disk.so");
  }

  /** The working directory of the process with this name, which also holds its log. */
  public Path home(String process) throws IOException {
    return Files.createDirectories(directory.resolve(process));
  }

  /**
   * Starts a program on a host. Its command line must name a file below {@link #home}, by which the
   * watchdog recognizes it.
   */
  public void start(String name, int host, List<String> command, Map<String, String> environment)
      throws IOException {
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=" + namespace(host)));
    words.addAll(List.of("unshare", "--mount", "sh", "-c", WITH_HOSTS_FILE));
    words.add(directory.resolve("hosts").toString());
    words.addAll(command);
    ProcessBuilder builder =
        new ProcessBuilder(words)
            .directory(home(name).toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(home(name).resolve("log").toFile()));
    builder.environment().putAll(environment);
    builder.environment().put("LD_PRELOAD", diskLibrary().toString());
    builder.environment().put("SLOW_DISK", diskControl(host).toString());
    Process process = builder.start();
    processes.put(name, process);
    Files.writeString(home(name).resolve("pid"), process.pid() + "\n");
  }

  public String log(String process) throws IOException {
    return Files.readString(home(process).resolve("log"), StandardCharsets.ISO_8859_1);
  }

  /** The processor time that the running processes of all hosts have used. */
  public Duration processorTime() {
    return processes.values().stream()
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Throws, with its log, if a process has ended. */
  public void requireAlive() throws IOException {
    for (Map.Entry<String, Process> each : processes.entrySet()) {
      if (!each.getValue().isAlive()) {
        throw new IOException(each.getKey() + " has ended:\n" + log(each.getKey()));
      }
    }
  }

  /**
   * Runs an action on a new thread of a host, and waits for its result. The sockets, platform
   * threads and processes that it creates stay on that host.
   */
  public <T> T on(int host, Callable<T> action) {
    FutureTask<T> task =
        new FutureTask<>(() -> {
          NativeParts.enterNamespace(namespace(host));
          return action.call();
        });
    Thread.ofPlatform().daemon().name(name(host)).start(task);
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw switch (e.getCause()) {
        case RuntimeException unchecked -> unchecked;
        case IOException failure -> new UncheckedIOException(failure);
        case null, default -> new IllegalStateException(e);
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() throws IOException {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(process -> process.onExit().join());
    networkSwitch.getOutputStream().close();
    watchdog.close();
  }
}
