package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueVisitor;

/** For a value that nobody wants. */
public class IgnoredValue implements ValueVisitor {
  public static final IgnoredValue INSTANCE = new IgnoredValue();

  @Override
  public void string(byte[] value) {}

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
  public void array(long cursor) {}

  @Override
  public void indexed(long index, byte[] value) {}

  @Override
  public StreamVisitor stream() {
    return IgnoredStream.INSTANCE;
  }

  @Override
  public void module(ModuleType type, ModuleInput fields) {}
}
