package io.pontoon.router.message;

/** A client that is sent what it has not just asked for. Used on its loop. */
public interface Recipient {
  boolean resp3();

  /** Whether it may get the keyspace events of the key with this stored name. */
  boolean seesKey(String key);

  /** Sends one whole value of RESP between replies. The array is shared and never changes. */
  void push(byte[] value);

  /** Closes the connection, and logs why. */
  void disconnect(String why);
}
