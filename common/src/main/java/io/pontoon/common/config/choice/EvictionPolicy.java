package io.pontoon.common.config.choice;

import java.util.Locale;

/**
 * Which keys are evicted when a node holds more data than it may; the words are those of Redis's
 * {@code maxmemory-policy}. LRU: those not used for the longest time; LFU: those used least often.
 */
public enum EvictionPolicy {
  /** None: writes that need memory are refused. */
  NOEVICTION,
  ALLKEYS_LRU,
  ALLKEYS_LFU,
  ALLKEYS_RANDOM,
  VOLATILE_LRU,
  VOLATILE_LFU,
  VOLATILE_RANDOM,
  /** Those that would expire first. */
  VOLATILE_TTL;

  /** Whether there are keys that it evicts. */
  public boolean evicts() {
    return this != NOEVICTION;
  }

  /** Whether it spares keys that do not expire. */
  public boolean sparesLasting() {
    return compareTo(VOLATILE_LRU) >= 0;
  }

  /** Whether it goes by how often a key is used. */
  public boolean countsUse() {
    return this == ALLKEYS_LFU || this == VOLATILE_LFU;
  }

  /** As Redis writes it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The policy with this {@link #word}. */
  public static EvictionPolicy of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
