package io.pontoon.node.replica;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Finds the large arrays that an object keeps alive through the project's own classes. */
final class RetainedArrays {
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Map<String, Long> found = new TreeMap<>();
  private final long bytesMin;

  private RetainedArrays(long bytesMin) {
    this.bytesMin = bytesMin;
  }

  /** The sizes of the arrays of at least {@code bytesMin} bytes, by the path of fields to each. */
  static Map<String, Long> of(Object root, long bytesMin) {
    RetainedArrays walk = new RetainedArrays(bytesMin);
    walk.visit(root, "");
    return walk.found;
  }

  private void visit(Object object, String path) {
    if (object == null || !seen.add(object)) {
      return;
    }
    if (object.getClass().isArray()) {
      int width = object instanceof byte[] ? 1 : object instanceof long[] ? 8 : 4;
      long bytes = (long) width * Array.getLength(object);
      if (bytes >= bytesMin) {
        found.merge(path, bytes, Long::sum);
      }
    }
    switch (object) {
      case Object[] array -> visitAll(Arrays.asList(array), path);
      case Collection<?> collection -> visitAll(collection, path);
      case Map<?, ?> map -> {
        visitAll(map.keySet(), path);
        visitAll(map.values(), path);
      }
      default -> visitFields(object, path);
    }
  }

  private void visitAll(Collection<?> all, String path) {
    all.forEach(each -> visit(each, path + "[]"));
  }

  private void visitFields(Object object, String path) {
    for (Class<?> type = object.getClass();
        type.getName().startsWith("io.pontoon.");
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          field.setAccessible(true);
          try {
            visit(field.get(object), path + "." + field.getName());
          } catch (IllegalAccessException denied) {
            throw new IllegalStateException(denied);
          }
        }
      }
    }
  }
}
