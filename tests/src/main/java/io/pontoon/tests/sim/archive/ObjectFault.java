package io.pontoon.tests.sim.archive;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What can happen to one stored object. */
@NullMarked
enum ObjectFault {
  DELETE,
  DAMAGE,
  /** The object's bytes are also stored under the next name. */
  REPEAT,
  /** Listings omit the object, although it can be read. */
  WITHHOLD,
  /**
   * The object is renamed so that its name has an earlier time. A name without a time gets a suffix
   * instead.
   */
  BACKDATE,
  POSTDATE;

  void strike(String name, NavigableMap<String, byte[]> objects, Set<String> unlisted) {
    byte[] content = Objects.requireNonNull(objects.get(name));
    switch (this) {
      case DELETE -> objects.remove(name);
      case DAMAGE -> {
        byte[] damaged = content.clone();
        damaged[damaged.length / 2] ^= 0x55;
        objects.put(name, damaged);
      }
      case REPEAT -> objects.put(victim(name, objects), content);
      case WITHHOLD -> unlisted.add(name);
      case BACKDATE, POSTDATE -> {
        String moved =
            name.replaceFirst("-20\\d\\d(\\d{4}T)", this == BACKDATE ? "-2001$1" : "-2099$1");
        objects.remove(name);
        objects.put(moved.equals(name) ? name + ".old" : moved, content);
      }
    }
  }

  /** The object whose content this fault changes. */
  String victim(String name, NavigableMap<String, byte[]> objects) {
    return this == REPEAT
        ? Objects.requireNonNullElse(objects.higherKey(name), objects.firstKey())
        : name;
  }
}
