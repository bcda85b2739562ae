import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Run by fairness.sh: {@code java Fairness PORT COMMANDS ROUNDS GREEDY MODEST}, the last two each
 * SET or GET. A modest client sends one command every few milliseconds: in each round first alone,
 * then while {@code redis-cli --pipe} sends so many. Prints one row of a table, with the medians of
 * the rounds.
 */
final class Fairness {
  private static final long PAUSE_NANOS = 2_000_000;
  private static final long ALONE_NANOS = 4_000_000_000L;
  private static final int KEYS = 100_000;

  private Fairness() {}

  public static void main(String[] args) throws Exception {
    String port = args[0];
    int commands = Integer.parseInt(args[1]);
    Path pipeline = pipeline(args[3], commands);
    List<List<Double>> columns = new ArrayList<>();
    try (RespConnection connection = RespConnection.open(Integer.parseInt(port))) {
      for (int round = 0; round < Integer.parseInt(args[2]); round++) {
        long end = System.nanoTime() + ALONE_NANOS;
        List<Double> alone = modest(connection, args[4], () -> System.nanoTime() < end);
        long began = System.nanoTime();
        Process greedy =
            new ProcessBuilder("redis-cli", "-p", port, "--pipe")
                .redirectInput(pipeline.toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<Double> beside = modest(connection, args[4], greedy::isAlive);
        double seconds = (System.nanoTime() - began) / 1e9;
        if (greedy.exitValue() != 0) {
          throw new IllegalStateException("redis-cli --pipe has had errors");
        }
        add(
            columns,
            quantile(alone, 0.5),
            quantile(alone, 0.99),
            quantile(beside, 0.5),
            quantile(beside, 0.99),
            quantile(beside, 0.99) / quantile(alone, 0.99),
            commands / seconds);
      }
    } finally {
      Files.delete(pipeline);
    }
    System.out.printf("| %s | %s ", args[3], args[4]);
    System.out.printf(
        "| %.2f | %.2f | %.2f | %.2f | %.1f | %,.0f |%n",
        columns.stream().map(column -> quantile(column, 0.5)).toArray());
  }

  private static void add(List<List<Double>> columns, double... row) {
    for (int i = 0; i < row.length; i++) {
      if (columns.size() == i) {
        columns.add(new ArrayList<>());
      }
      columns.get(i).add(row[i]);
    }
  }

  private static Path pipeline(String name, int commands) throws IOException {
    Path file = Files.createTempFile("pipeline", ".resp");
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < commands; i++) {
        out.write(command(name, i));
      }
    }
    return file;
  }

  private static byte[] command(String name, int number) {
    String key = "key:" + Integer.toString(1_000_000 + number % KEYS).substring(1);
    return RespConnection.encode(
        name.equals("SET") ? List.of(name, key, "value") : List.of(name, key));
  }

  /** Milliseconds that each command took. */
  private static List<Double> modest(
      RespConnection connection, String name, BooleanSupplier goesOn) {
    List<Double> times = new ArrayList<>();
    while (goesOn.getAsBoolean()) {
      byte[] command = command(name, times.size());
      long sent = System.nanoTime();
      connection.send(command);
      Reply reply = connection.read();
      if (reply.isError()) {
        throw new IllegalStateException(reply.text());
      }
      times.add((System.nanoTime() - sent) / 1e6);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return times;
  }

  private static double quantile(List<Double> values, double share) {
    Collections.sort(values);
    return values.get((int) (share * values.size()));
  }
}
