import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Publishes messages of 64 bytes to one channel, and says how many a second have reached all
 * subscribers. Each publisher awaits its reply before the next message. Subscribers and publishers
 * take the ports in turn.
 *
 * <pre>
 *   Messages SUBSCRIBERS PUBLISHERS SECONDS PORT...
 * </pre>
 */
public final class Messages {
  private static final String BODY = "m".repeat(64);
  private static final int MESSAGE_BYTES =
      ("*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$64\r\n" + BODY + "\r\n").length();
  private static final ByteBuffer BUFFER = ByteBuffer.allocateDirect(1 << 20);

  private Messages() {}

  public static void main(String[] args) throws IOException {
    int subscribers = Integer.parseInt(args[0]);
    List<SocketChannel> all = new ArrayList<>();
    for (int i = 0; i < subscribers + Integer.parseInt(args[1]); i++) {
      int port = Integer.parseInt(args[3 + i % (args.length - 3)]);
      SocketChannel channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      channel.socket().setTcpNoDelay(true);
      send(channel, i < subscribers ? "SUBSCRIBE news" : "PING");
      all.add(channel);
    }
    Selector selector = Selector.open();
    for (int i = 0; i < all.size(); i++) {
      read(all.get(i));
      all.get(i).configureBlocking(false).register(selector, SelectionKey.OP_READ, i < subscribers);
    }
    long began = System.nanoTime();
    long end = began + (long) (Double.parseDouble(args[2]) * 1e9);
    long published = 0;
    for (SocketChannel publisher : all.subList(subscribers, all.size())) {
      send(publisher, "PUBLISH news " + BODY);
      published++;
    }
    for (long bytes = 0;
        System.nanoTime() < end || bytes != published * subscribers * MESSAGE_BYTES; ) {
      if (selector.select(10_000) == 0) {
        throw new IOException("not every subscriber has got every message once");
      }
      for (SelectionKey key : selector.selectedKeys()) {
        SocketChannel channel = (SocketChannel) key.channel();
        int length = read(channel);
        if ((boolean) key.attachment()) {
          bytes += length;
        } else if (System.nanoTime() < end) {
          send(channel, "PUBLISH news " + BODY);
          published++;
        }
      }
      selector.selectedKeys().clear();
    }
    System.out.println(Math.round(published * 1e9 / (System.nanoTime() - began)));
  }

  private static void send(SocketChannel to, String command) throws IOException {
    to.write(StandardCharsets.US_ASCII.encode(command + "\r\n"));
  }

  private static int read(SocketChannel from) throws IOException {
    int length = from.read(BUFFER.clear());
    if (length < 0) {
      throw new IOException("disconnected");
    }
    return length;
  }
}
