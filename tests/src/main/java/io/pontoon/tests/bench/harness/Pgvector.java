package io.pontoon.tests.bench.harness;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * An HNSW index of pgvector. It uses the inner product, which is pgvector's fastest distance and is
 * valid because all vectors have length one. The query vectors are stored in a table, so that
 * PostgreSQL need not parse them.
 */
@NullMarked
public final class Pgvector implements VectorServer {
  private static final String NEAREST =
      "SELECT id, v <#> %s AS d FROM items ORDER BY d LIMIT " + Neighbors.K;

  private final Postgres postgres;

  public Pgvector(Postgres postgres) {
    this.postgres = postgres;
  }

  /** Loads the vectors and builds the graph. */
  public void build(Run run, Neighbors neighbors, int count, IntFunction<float[]> vectorOf)
      throws IOException, InterruptedException {
    postgres.execute("CREATE EXTENSION vector");
    copy(run, "queries", Neighbors.QUERIES, neighbors::query);
    copy(run, "items", count, vectorOf);
    postgres.execute(
        """
        SET maintenance_work_mem = '2GB';
        SET max_parallel_maintenance_workers = 0;
        CREATE INDEX ON items USING hnsw (v vector_ip_ops) WITH (m = 16, ef_construction = %d);
        VACUUM ANALYZE;
        CHECKPOINT;
        """
            .formatted(run.number("construction")));
  }

  private void copy(Run run, String table, int count, IntFunction<float[]> vectorOf)
      throws IOException, InterruptedException {
    Path file = run.directory.resolve(table + ".copy");
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
      out.write("PGCOPY\n\377\r\n\0".getBytes(StandardCharsets.ISO_8859_1));
      out.writeLong(0);
      for (int id = 0; id < count; id++) {
        float[] vector = vectorOf.apply(id);
        ByteBuffer row = ByteBuffer.allocate(18 + vector.length * Float.BYTES);
        row.putShort((short) 2).putInt(Integer.BYTES).putInt(id);
        row.putInt(4 + vector.length * Float.BYTES).putShort((short) vector.length);
        row.putShort((short) 0).asFloatBuffer().put(vector);
        out.write(row.array());
      }
      out.writeShort(-1);
    }
    postgres.execute(
        """
        CREATE TABLE %1$s (id int PRIMARY KEY, v vector(%2$d));
        ALTER TABLE %1$s ALTER v SET STORAGE PLAIN;
        \\copy %1$s FROM '%3$s' WITH (FORMAT binary)
        """
            .formatted(table, vectorOf.apply(0).length, file));
    Files.delete(file);
  }

  private void setEf(int ef) throws IOException, InterruptedException {
    postgres.execute(
        "ALTER ROLE bench SET hnsw.ef_search = %d; ALTER ROLE bench SET enable_seqscan = off;"
            .formatted(ef));
  }

  @Override
  public List<List<Integer>> results(int ef) throws IOException, InterruptedException {
    setEf(ef);
    String sql =
        "SELECT (SELECT string_agg(id::text, ' ') FROM (%s) n) FROM queries q ORDER BY q.id"
            .formatted(NEAREST.formatted("q.v"));
    return postgres.rows(sql).stream()
        .map(row -> Arrays.stream(row.split(" ", -1)).map(Integer::valueOf).toList())
        .toList();
  }

  @Override
  public double rate(int ef, double seconds) throws IOException, InterruptedException {
    setEf(ef);
    String script =
        "\\set id random(0, %d)\n%s;"
            .formatted(
                Neighbors.QUERIES - 1, NEAREST.formatted("(SELECT v FROM queries WHERE id = :id)"));
    return postgres.rate(script, CONNECTIONS, seconds);
  }
}
