package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.router.auth.PrivateKeyspace;
import io.pontoon.router.status.KeyRates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Samples one loop's commands for {@link KeyRates}. At the start of a time window, every command is
 * sampled. The gap between samples quadruples after each round of samples. So a quiet router counts
 * exactly, and a busy router takes a few hundred samples per second. A command that is not sampled
 * costs only a decrement.
 */
@NullMarked
final class KeySampler {
  private static final int SAMPLES_A_ROUND = 512;
  private static final int KEYS_MAX = 8;

  private final KeyRates rates;
  private final KeyCursor cursor = new KeyCursor();

  /** Gaps are random, because an application repeats its commands in a fixed order. */
  private final SplittableRandom random = new SplittableRandom(0);

  private long window;
  private int meanGap = 1;
  private int samples;
  private int left = 1;

  KeySampler(KeyRates rates) {
    this.rates = rates;
  }

  /** Call once for each command; if it returns true, call {@link #sample}. */
  boolean isDue() {
    return --left == 0;
  }

  /** Samples a command; {@code args} are as the client sent them. */
  void sample(CommandSpec spec, Args args, int database, @Nullable PrivateKeyspace keyspace) {
    List<byte[]> names = new ArrayList<>();
    if (spec.hasKeys() && !spec.hasShardChannels()) {
      for (cursor.reset(spec, args); names.size() < KEYS_MAX && cursor.next(); ) {
        int from = args.offset(cursor.index());
        int length = Math.min(args.length(cursor.index()), KeyRates.KEY_BYTES_MAX);
        byte[] key = Arrays.copyOfRange(args.array(), from, from + length);
        names.add(Database.named(database, keyspace == null ? key : keyspace.prefixed(key)));
      }
    }
    cursor.forget();
    if (!names.isEmpty()) {
      rates.add(names, !spec.has(CommandSpec.Flag.READONLY), meanGap);
    }
    // Sampling a command with several keys costs more, so each key counts as one sample of the
    // round.
    samples += Math.max(1, names.size());
    if (samples >= SAMPLES_A_ROUND) {
      samples = 0;
      meanGap *= 4;
    }
    left = random.nextInt(1, 2 * meanGap);
  }

  void onTimer(long now) {
    long current = rates.advance(now);
    if (current != window) {
      window = current;
      meanGap = 1;
      samples = 0;
      left = 1;
    }
  }
}
