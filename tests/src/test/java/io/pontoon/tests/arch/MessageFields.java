package io.pontoon.tests.arch;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.codec.Packed;
import io.pontoon.common.codec.WhenAbsent;
import io.pontoon.common.protocol.Frame;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The records that the product decodes, and their fields as they are on the wire. */
final class MessageFields {
  /** The prefix of the type of a field without which its message is refused. */
  static final String REQUIRED = "required ";

  private static final List<String> DECODERS =
      List.of(MessageCodec.class.getName() + ".decode", Frame.class.getName() + ".message");

  static final List<Class<? extends Record>> MESSAGES =
      new ClassFileImporter()
              .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
              .importPackages("io.pontoon")
              .stream()
              .flatMap(type -> type.getMethodCallsFromSelf().stream())
              .filter(call -> DECODERS.contains(call.getTarget().getFullName().split("\\(", -1)[0]))
              .flatMap(call -> call.getOrigin().getReferencedClassObjects().stream())
              .map(named -> named.getRawType())
              .filter(JavaClass::isRecord)
              .distinct()
              .<Class<? extends Record>>map(type -> type.reflect().asSubclass(Record.class))
              .toList();

  private MessageFields() {}

  /** The type of each field by its path, such as {@code Hello.2} or {@code ClusterMap.4.1}. */
  static SortedMap<String, String> all() {
    SortedMap<String, String> fields = new TreeMap<>();
    for (Class<?> message : MESSAGES) {
      addFields(
          message.getName().substring(message.getPackageName().length() + 1), message, fields);
    }
    return fields;
  }

  private static void addFields(String path, Class<?> record, SortedMap<String, String> to) {
    RecordComponent[] components = record.getRecordComponents();
    for (int i = 0; i < components.length; i++) {
      String field = path + "." + (i + 1);
      Type type = components[i].getGenericType();
      boolean isList = type instanceof ParameterizedType;
      Class<?> element =
          (Class<?>)
              (type instanceof ParameterizedType list ? list.getActualTypeArguments()[0] : type);
      boolean isPacked = Packed.class.isAssignableFrom(element);
      boolean isNested = element.isRecord() && !isPacked;
      String name =
          isPacked
              ? "packed"
              : isNested ? "record" : element.isEnum() ? "enum" : element.getSimpleName();
      boolean isRequired = isPacked || (isNested && !hasDefault(element));
      to.put(field, (isList ? "list of " : isRequired ? REQUIRED : "") + name);
      if (isNested) {
        addFields(field, element, to);
      }
    }
  }

  private static boolean hasDefault(Class<?> record) {
    return Stream.of(record.getFields())
        .anyMatch(each -> each.isAnnotationPresent(WhenAbsent.class));
  }
}
