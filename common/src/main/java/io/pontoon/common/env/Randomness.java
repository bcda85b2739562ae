package io.pontoon.common.env;

/** The only source of chance. The simulator gives one that is drawn from its seed. */
@FunctionalInterface
public interface Randomness {
  long nextLong();

  /** From the operating system, and not to be predicted. */
  static Randomness system() {
    return new SystemRandomness();
  }
}
