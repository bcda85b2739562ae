package io.pontoon.tests.bench.harness;

import io.pontoon.ops.client.CommandBytes;
import io.pontoon.ops.client.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/** A server with an HNSW graph, which answers the queries of {@link Neighbors}. */
@NullMarked
public interface VectorServer {
  int CONNECTIONS = 8;

  /** The documents that each query finds with {@code ef} candidates. */
  List<List<Integer>> results(int ef) throws Exception;

  /** Measures queries per second. */
  double rate(int ef, double seconds) throws Exception;

  /** Builds the command of one query. */
  interface Query {
    void write(int ef, byte[] vector, IntFunction<CommandBytes> begin);
  }

  /** A server that speaks Redis's protocol, and calls its documents {@code doc:NUMBER}. */
  static VectorServer of(int port, Neighbors neighbors, Query query) {
    byte[][] blobs = new byte[Neighbors.QUERIES][];
    Arrays.setAll(blobs, i -> Embeddings.blob(neighbors.query(i)));
    return new VectorServer() {
      @Override
      public List<List<Integer>> results(int ef) {
        List<List<Integer>> results = new ArrayList<>();
        try (RespConnection connection = RespConnection.open(port)) {
          for (byte[] blob : blobs) {
            CommandBytes command = new CommandBytes();
            query.write(ef, blob, command::begin);
            connection.send(command);
            results.add(
                connection.expect("a query").lines().stream()
                    .filter(line -> line.startsWith("doc:"))
                    .map(key -> Integer.valueOf(key.substring("doc:".length())))
                    .toList());
          }
        }
        return results;
      }

      @Override
      public double rate(int ef, double seconds) throws IOException {
        Load.Source source =
            request ->
                query.write(ef, blobs[(int) (request.number() % blobs.length)], request::begin);
        Sample sample = Load.to(port).connections(CONNECTIONS).measure(seconds, source);
        if (sample.errors() > 0) {
          throw new IOException("a query has failed" + sample.firstError());
        }
        return sample.rate();
      }
    };
  }
}
