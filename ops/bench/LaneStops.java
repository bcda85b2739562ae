import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/**
 * Run by lane-stops.sh: {@code java LaneStops NAME PORT /proc/PID/task/TID} sends PINGs to a lane's
 * port until standard input ends, and prints one line about how long they took.
 */
final class LaneStops {
  private static final byte[] PING = "PING\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final long GAP_NANOS = 1_000_000;

  /** The first answers are slow for this client's own sake. */
  private static final int WARM_UP = 100;

  private LaneStops() {}

  /** Nanoseconds that a thread has run, and has waited for a processor, as the kernel counts. */
  private record Scheduled(long ran, long waited) {
    static Scheduled read(RandomAccessFile schedstat) throws IOException {
      byte[] line = new byte[64];
      schedstat.seek(0);
      String[] numbers =
          new String(line, 0, schedstat.read(line), StandardCharsets.US_ASCII).split(" ");
      return new Scheduled(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }
  }

  public static void main(String[] args) throws IOException {
    Thread step = Thread.ofPlatform().daemon().start(LaneStops::awaitEndOfInput);
    LongStream.Builder answers = LongStream.builder();
    long undisturbed = 0;
    long processor = 0;
    long begin = System.nanoTime();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(args[1]));
        RandomAccessFile lane = new RandomAccessFile(args[2] + "/schedstat", "r");
        RandomAccessFile self = new RandomAccessFile("/proc/thread-self/schedstat", "r")) {
      socket.setTcpNoDelay(true);
      for (int i = 0; step.isAlive(); i++) {
        long ownWait = -Scheduled.read(self).waited;
        Scheduled before = Scheduled.read(lane);
        long took = ping(socket);
        Scheduled after = Scheduled.read(lane);
        ownWait += Scheduled.read(self).waited;
        if (i >= WARM_UP) {
          answers.add(took);
          undisturbed = Math.max(undisturbed, took - ownWait - (after.waited - before.waited));
          // While this client waits for a processor the lane may have answered, and gone on.
          processor = Math.max(processor, after.ran - before.ran - ownWait);
        }
        LockSupport.parkNanos(GAP_NANOS);
      }
    }
    long[] sorted = answers.build().sorted().toArray();
    System.out.printf(
        "%-12s %8.0f %8.1f %8.1f %11.1f %10.1f%n",
        args[0],
        (System.nanoTime() - begin) / 1e9,
        sorted[(int) (sorted.length * 0.999)] / 1e6,
        sorted[sorted.length - 1] / 1e6,
        undisturbed / 1e6,
        processor / 1e6);
  }

  private static long ping(Socket socket) throws IOException {
    long sent = System.nanoTime();
    socket.getOutputStream().write(PING);
    socket.getInputStream().skipNBytes("+PONG\r\n".length());
    return System.nanoTime() - sent;
  }

  private static void awaitEndOfInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
