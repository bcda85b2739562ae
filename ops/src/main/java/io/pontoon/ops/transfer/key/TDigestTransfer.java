package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import org.jspecify.annotations.NullMarked;

/** Compares t-digests. In Redis their centroids also depend on reads, which are not replicated. */
@NullMarked
final class TDigestTransfer extends ModuleTransfer {
  TDigestTransfer() {
    super(ModuleType.T_DIGEST);
  }

  /** Adds the compression, the extremes and the number of observations. */
  @Override
  void summarize(ModuleInput fields, Digest content) {
    for (int i = 0; i < 3; i++) {
      content.add(i, Double.doubleToLongBits(fields.readDouble() + 0.0));
    }
    for (int i = 0; i < 4; i++) {
      fields.readBits(); // The capacity, and the counts of nodes and compressions.
    }
    double observations = fields.readDouble() + fields.readDouble();
    content.add(observations);
    // A single observation equals the extremes, and Redis 8.8 dumps no centroid for it.
    while (observations == 1 && fields.next() != ModuleInput.Field.END) {
      fields.readBits();
    }
  }

  @Override
  void summarizeUnreplicated(ModuleInput fields, Digest state) {
    super.summarize(fields, state);
  }
}
