package io.pontoon.node.command;

/**
 * Bounds on what commands may make, in bytes. They decide what a command in the log does, so they
 * must be the same on every replica of a cluster and may change only through the log.
 *
 * @param stringMax length of a string value; Redis's {@code proto-max-bulk-len}
 * @param transientMax memory that one command may use beside the keyspace (LCS's table)
 * @param replyMax length of one command's reply
 * @param elementsMax elements that one command, or all of a transaction, may look at where they can
 *     be many more than it names or returns: a replica does nothing else meanwhile
 * @param elementMax length of a reply that is one long element and little else, where that is more
 *     than {@code replyMax}
 */
public record Limits(
    int stringMax, int transientMax, int replyMax, long elementsMax, int elementMax) {
  /** Takes a second or a few, and no longer than a router waits for the answer. */
  private static final long ELEMENTS_MAX = 5_000_000;

  /** Redis's bound on strings, and room for one of them and more in a reply. */
  public static final Limits STANDARD = new Limits(512 << 20, 64 << 20, 1 << 30);

  public Limits(int stringMax, int transientMax, int replyMax) {
    this(stringMax, transientMax, replyMax, ELEMENTS_MAX);
  }

  public Limits(int stringMax, int transientMax, int replyMax, long elementsMax) {
    this(stringMax, transientMax, replyMax, elementsMax, 0);
  }

  /** These limits with the sizes that a group's log has brought. */
  public Limits with(SizeLimits sizes) {
    return sizes.isNone()
        ? this
        : new Limits(
            sizes.stringMax(),
            Math.min(transientMax, sizes.transientMax()),
            sizes.replyMax(),
            elementsMax,
            sizes.heapMax());
  }

  /** Length of a string in a RESTORE payload, which is uncompressed and copied on the heap. */
  public int unpackedMax() {
    return elementMax == 0
        ? stringMax
        : Math.min(stringMax, Math.max(SizeLimits.STRING_MIN, elementMax / 3));
  }

  public String tooLongToRestore() {
    return "ERR value exceeds maximum allowed size ("
        + stringMax
        + " bytes)"
        + (unpackedMax() == stringMax
            ? ""
            : ", or a string in it " + unpackedMax() + " bytes, which a node's heap (-Xmx) allows");
  }

  public Limits {
    if (stringMax < 1 || transientMax < 0 || replyMax < 1 || replyMax > 1 << 30) {
      throw new IllegalArgumentException(
          "limits that cannot be kept: " + stringMax + ", " + transientMax + ", " + replyMax);
    }
  }
}
