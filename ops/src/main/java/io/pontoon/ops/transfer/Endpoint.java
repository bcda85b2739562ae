package io.pontoon.ops.transfer;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A server that speaks RESP, and how to get in there. */
public record Endpoint(HostPort place, Access access) {
  private static final int CONNECT_MILLIS = 5_000;

  /** Longer than any string that is worth holding: longer ones are passed over. */
  static final int STRING_MAX = 64 << 20;

  /** One connection; what is read from it is read here only. */
  static final class Connection implements AutoCloseable {
    private final Endpoint to;

    /** Beneath TLS, whose own close would wait for a thread that writes. */
    private final Socket socket;

    private final RdbInput in;
    private final OutputStream out;

    private Connection(Endpoint to, Socket socket) throws IOException {
      this.to = to;
      this.socket = socket;
      Socket secured = to.access.secure(socket, to.place.host());
      this.in = new RdbInput(source(secured.getInputStream(), to.place + ""), STRING_MAX);
      this.out = secured.getOutputStream();
    }

    RdbInput in() {
      return in;
    }

    void send(byte[] bytes, int count) {
      try {
        out.write(bytes, 0, count);
      } catch (IOException e) {
        throw new TransferException(to.place + " is gone: " + e.getMessage(), e);
      }
    }

    /** Asks and waits; an error ends the transfer. */
    Reply ask(String... words) {
      CommandBytes bytes = new CommandBytes();
      bytes.begin(words.length);
      for (String word : words) {
        bytes.add(word);
      }
      send(bytes.array(), bytes.length());
      Reply reply = Reply.read(in);
      if (reply.isError()) {
        throw new TransferException(to.place + " answers " + words[0] + " with: " + reply.text());
      }
      return reply;
    }

    @Override
    public void close() {
      closeQuietly(socket);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // it is gone either way
    }
  }

  /** How many keys it holds, in all databases. */
  public long keys() {
    try (Connection connection = connect()) {
      long keys = 0;
      for (int database = 0; database < Database.COUNT; database++) {
        connection.ask("SELECT", Integer.toString(database));
        keys += connection.ask("DBSIZE").number();
      }
      return keys;
    }
  }

  Connection connect() {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(place.host(), place.port()), CONNECT_MILLIS);
      socket.setTcpNoDelay(true);
      Connection connection = new Connection(this, socket);
      if (access.login() != null) {
        connection.ask(access.login());
      }
      return connection;
    } catch (IOException e) {
      closeQuietly(socket);
      throw new TransferException("cannot connect to " + place + ": " + e.getMessage(), e);
    } catch (TransferException refused) {
      closeQuietly(socket);
      throw refused;
    }
  }

  static RdbInput.Source source(InputStream from, String name) {
    return (to, at, most) -> {
      try {
        return from.read(to, at, most);
      } catch (IOException e) {
        throw new TransferException("cannot read from " + name + ": " + e.getMessage(), e);
      }
    };
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
