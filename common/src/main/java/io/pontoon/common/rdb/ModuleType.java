package io.pontoon.common.rdb;

import io.pontoon.common.topology.ClusterVersion;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The types that Redis implements in modules and that Pontoon has built in. */
@NullMarked
public enum ModuleType {
  JSON("ReJSON-RL", "ReJSON", "json", 3, 4),
  TIME_SERIES("TSDB-TYPE", "timeseries", "timeseries", 0, 9),
  BLOOM("MBbloom--", "bf", "bf", BloomLayout.ENCODING, BloomLayout.ENCODING),
  VECTOR_SET("vectorset", "vectorset", "vector-set", 0, 0),
  CUCKOO("MBbloomCF", "bf", "cf", CuckooHeader.ENCODING, CuckooHeader.ENCODING),
  COUNT_MIN("CMSk-TYPE", "bf", "cms", 0, 0),
  TOP_K("TopK-TYPE", "bf", "topk", 0, 0),
  T_DIGEST("TDIS-TYPE", "bf", "tdigest", 0, 0),
  SUGGESTIONS("trietype0", "search", "suggestion", 0, 2);

  private static final String LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int ENCODING_BITS = 10;

  private final String typeName;
  private final String moduleName;
  private final String commandGroup;
  private final int oldestEncoding;
  private final int newestEncoding;

  ModuleType(
      String typeName,
      String moduleName,
      String commandGroup,
      int oldestEncoding,
      int newestEncoding) {
    this.typeName = typeName;
    this.moduleName = moduleName;
    this.commandGroup = commandGroup;
    this.oldestEncoding = oldestEncoding;
    this.newestEncoding = newestEncoding;
  }

  /** The nine characters that name the type in dumps and in the reply of TYPE. */
  public String typeName() {
    return typeName;
  }

  /** The name in MODULE LIST. */
  public String moduleName() {
    return moduleName;
  }

  /** The {@code group} of the type's rows in the command table. */
  public String commandGroup() {
    return commandGroup;
  }

  /** The cluster version from which keys can hold the type. */
  public int clusterVersion() {
    return this == JSON || this == BLOOM ? ClusterVersion.MODULE_TYPES : ClusterVersion.REDIS_8;
  }

  public static ModuleType[] newerThan(int clusterVersion) {
    return Arrays.stream(values())
        .filter(type -> type.clusterVersion() > clusterVersion)
        .toArray(ModuleType[]::new);
  }

  public static Optional<ModuleType> named(String typeName) {
    return Arrays.stream(values()).filter(type -> type.typeName.equals(typeName)).findFirst();
  }

  public static Optional<ModuleType> ofCommandGroup(String group) {
    return Arrays.stream(values()).filter(type -> type.commandGroup.equals(group)).findFirst();
  }

  boolean reads(int encoding) {
    return encoding >= oldestEncoding && encoding <= newestEncoding;
  }

  /** The ID that precedes a dumped value: nine letters of six bits each, then the encoding. */
  long id(int encoding) {
    long id = 0;
    for (int i = 0; i < typeName.length(); i++) {
      id = (id << 6) | LETTERS.indexOf(typeName.charAt(i));
    }
    return (id << ENCODING_BITS) | encoding;
  }

  static String nameIn(long id) {
    char[] name = new char[9];
    for (int i = 0; i < name.length; i++) {
      name[i] = LETTERS.charAt((int) (id >>> (58 - 6 * i)) & 63);
    }
    return new String(name);
  }

  static int encodingIn(long id) {
    return (int) id & ((1 << ENCODING_BITS) - 1);
  }
}
