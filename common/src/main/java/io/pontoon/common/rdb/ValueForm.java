package io.pontoon.common.rdb;

/** The numbers that say in which form a value is written, as in Redis's rdb.h. */
public final class ValueForm {
  public static final int STRING = 0;
  public static final int LIST = 1;
  public static final int SET = 2;

  /** Scores are digits; before Redis 4.0. */
  public static final int ZSET = 3;

  public static final int HASH = 4;

  /** Scores are doubles. */
  public static final int ZSET_2 = 5;

  /** A module's value from a release candidate of Redis 4.0, which only the module can skip. */
  public static final int MODULE = 6;

  /** What a module keeps, told in parts that can be passed over. */
  public static final int MODULE_2 = 7;

  public static final int HASH_ZIPMAP = 9;
  public static final int LIST_ZIPLIST = 10;
  public static final int SET_INTSET = 11;
  public static final int ZSET_ZIPLIST = 12;
  public static final int HASH_ZIPLIST = 13;

  /** Redis 3.2 to 6.2. */
  public static final int LIST_QUICKLIST = 14;

  /** Redis 5.0 to 6.2. */
  public static final int STREAM_LISTPACKS = 15;

  public static final int HASH_LISTPACK = 16;
  public static final int ZSET_LISTPACK = 17;

  /** Since Redis 7.0. */
  public static final int LIST_QUICKLIST_2 = 18;

  /** Redis 7.0. */
  public static final int STREAM_LISTPACKS_2 = 19;

  /** Since Redis 7.2. */
  public static final int SET_LISTPACK = 20;

  /** Since Redis 7.2. */
  public static final int STREAM_LISTPACKS_3 = 21;

  /** A hash with fields that expire, in the release candidates of Redis 7.4. */
  public static final int HASH_EXPIRING_CANDIDATE = 22;

  /** The same in a listpack. */
  public static final int HASH_EXPIRING_LISTPACK_CANDIDATE = 23;

  /** A hash with fields that expire in Valkey 9, whose numbers above 21 differ from Redis's. */
  public static final int VALKEY_HASH_EXPIRING = 22;

  /** A hash with fields that expire, since Redis 7.4. */
  public static final int HASH_EXPIRING = 24;

  /** The same in a listpack. */
  public static final int HASH_EXPIRING_LISTPACK = 25;

  /** Redis 8.6: with the state of idempotent producers. */
  public static final int STREAM_LISTPACKS_4 = 26;

  /** Since Redis 8.8: also with pending entries that XNACK has released. */
  public static final int STREAM_LISTPACKS_5 = 27;

  /** Since Redis 8.8. */
  public static final int ARRAY = 28;

  private ValueForm() {}
}
