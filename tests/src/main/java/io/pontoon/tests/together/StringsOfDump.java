package io.pontoon.tests.together;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbReader;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Keeps the strings that a dump holds, those of other databases than 0 behind its number. A
 * document or a filter counts as a string with the name of its type.
 */
public record StringsOfDump(Map<String, String> strings)
    implements RdbReader.Content, ValueVisitor, StreamVisitor {
  private static final String OPEN = "";

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Override
  public ValueVisitor keyBegins(long database, byte[] key, long expireAt) {
    strings.put(OPEN, database == 0 ? text(key) : database + "/" + text(key));
    return this;
  }

  @Override
  public void string(byte[] value) {
    if (strings.put(strings.get(OPEN), text(value)) != null) {
      throw new BrokenPromise("a key twice in a backup", strings.get(OPEN));
    }
  }

  @Override
  public void keyEnds() {}

  @Override
  public void untold(String what) {
    throw new BrokenPromise("a backup with what nobody wrote", what);
  }

  @Override
  public void function(byte[] code) {}

  @Override
  public void element(byte[] element) {}

  @Override
  public void member(byte[] member) {}

  @Override
  public void field(byte[] name, byte[] value) {}

  @Override
  public void field(byte[] name, byte[] value, long expireAt) {}

  @Override
  public void scored(byte[] member, double score) {}

  @Override
  public void module(ModuleType type, ModuleInput fields) {
    strings.put(strings.get(OPEN), type.toString());
  }

  @Override
  public void array(long cursor) {}

  @Override
  public void indexed(long index, byte[] value) {}

  @Override
  public StreamVisitor stream() {
    return this;
  }

  @Override
  public void entry(long millis, long sequence, List<byte[]> content) {}

  @Override
  public void head(long a, long b, long c, long d, long e) {}

  @Override
  public void group(byte[] name, long lastMillis, long lastSequence, long entriesRead) {}

  @Override
  public void pending(long millis, long sequence, long deliveredAt, long deliveries) {}

  @Override
  public void consumer(byte[] name, long seenAt, long activeAt) {}

  @Override
  public void owned(long millis, long sequence) {}
}
