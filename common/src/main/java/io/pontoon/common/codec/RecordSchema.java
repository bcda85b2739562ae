package io.pontoon.common.codec;

import io.protostuff.ByteBufferInput;
import io.protostuff.Input;
import io.protostuff.LinkedBuffer;
import io.protostuff.Output;
import io.protostuff.ProtobufOutput;
import io.protostuff.Schema;
import io.protostuff.WireFormat;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The Protostuff schema of a record, which is filled as an array of its components' values and then
 * made by its own constructor. Protostuff's runtime schemas cannot do that: they set fields, and
 * those of records are final.
 */
final class RecordSchema implements Schema<Object[]> {
  /** A cluster has no more groups. Bounds what many empty elements, of two bytes each, can take. */
  private static final int LIST_MAX = 65_536;

  private static final ClassValue<RecordSchema> SCHEMAS =
      new ClassValue<>() {
        @Override
        protected RecordSchema computeValue(Class<?> type) {
          return new RecordSchema(type);
        }
      };

  private interface Writer {
    void write(Output out, int number, Object value) throws IOException;
  }

  /** {@code before}: the value so far, to which a list adds. */
  private interface Reader {
    Object read(Input in, Object before) throws IOException;
  }

  /**
   * How values of one type are written and read.
   *
   * @param absent the value of a field that is not there; null: it must be there
   */
  private record Form(Object absent, Writer writer, Reader reader) {}

  private final Class<?> type;
  private final Constructor<?> constructor;
  private final Method[] accessors;
  private final Form[] forms;

  private RecordSchema(Class<?> type) {
    this.type = type;
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    this.accessors = new Method[components.length];
    this.forms = new Form[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      accessors[i] = components[i].getAccessor();
      accessors[i].setAccessible(true);
      forms[i] = form(components[i].getGenericType());
    }
    this.constructor = constructor(type, types);
  }

  static RecordSchema of(Class<?> type) {
    return SCHEMAS.get(type);
  }

  private static Constructor<?> constructor(Class<?> type, Class<?>... parameters) {
    try {
      Constructor<?> found = type.getDeclaredConstructor(parameters);
      found.setAccessible(true);
      return found;
    } catch (NoSuchMethodException missing) {
      throw new IllegalStateException(missing);
    }
  }

  private static Form form(Type type) {
    if (type instanceof ParameterizedType list && list.getRawType() == List.class) {
      return list(form(list.getActualTypeArguments()[0]));
    }
    Class<?> plain = (Class<?>) type;
    if (plain == int.class || plain == Integer.class) {
      return new Form(
          0, (out, n, v) -> out.writeSInt32(n, (int) v, false), (in, b) -> in.readSInt32());
    }
    if (plain == long.class || plain == Long.class) {
      return new Form(
          0L, (out, n, v) -> out.writeSInt64(n, (long) v, false), (in, b) -> in.readSInt64());
    }
    if (plain == boolean.class) {
      return new Form(
          false, (out, n, v) -> out.writeBool(n, (boolean) v, false), (in, b) -> in.readBool());
    }
    if (plain == String.class) {
      return new Form(
          "", (out, n, v) -> out.writeString(n, (String) v, false), (in, b) -> in.readString());
    }
    if (plain == byte[].class) {
      return new Form(
          new byte[0],
          (out, n, v) -> out.writeByteArray(n, (byte[]) v, false),
          (in, b) -> in.readByteArray());
    }
    if (plain.isEnum()) {
      Object[] constants = plain.getEnumConstants();
      return new Form(
          constants[0],
          (out, n, v) -> out.writeEnum(n, ((Enum<?>) v).ordinal(), false),
          (in, b) -> constants[in.readEnum()]);
    }
    if (Packed.class.isAssignableFrom(plain)) {
      Constructor<?> unpack = constructor(plain, byte[].class);
      return new Form(
          null,
          (out, n, v) -> out.writeByteArray(n, ((Packed) v).pack(), false),
          (in, b) -> make(unpack, in.readByteArray()));
    }
    return nested(of(plain), whenAbsent(plain));
  }

  private static Form nested(RecordSchema schema, Object absent) {
    return new Form(
        absent,
        (out, number, value) -> {
          if (!value.equals(absent)) {
            schema.write(out, number, value);
          }
        },
        (in, b) -> schema.read(in));
  }

  /** The constant that is marked {@link WhenAbsent}; null when there is none. */
  private static Object whenAbsent(Class<?> type) {
    for (Field field : type.getFields()) {
      if (field.isAnnotationPresent(WhenAbsent.class)) {
        try {
          return field.get(null);
        } catch (IllegalAccessException never) {
          throw new IllegalStateException(never);
        }
      }
    }
    return null;
  }

  private static Form list(Form element) {
    return new Form(
        List.of(),
        (out, number, values) -> {
          for (Object value : (List<?>) values) {
            element.writer.write(out, number, value);
          }
        },
        (in, before) -> {
          @SuppressWarnings("unchecked")
          List<Object> values = before == List.of() ? new ArrayList<>() : (List<Object>) before;
          if (values.size() == LIST_MAX) {
            throw new IOException("a list of more than " + LIST_MAX);
          }
          values.add(element.reader.read(in, element.absent));
          return values;
        });
  }

  private static Object make(Constructor<?> constructor, Object... values) throws IOException {
    try {
      return constructor.newInstance(values);
    } catch (InvocationTargetException refused) {
      throw new IOException(refused.getCause().getMessage(), refused);
    } catch (ReflectiveOperationException never) {
      throw new IllegalStateException(never);
    }
  }

  /** Writes a record as a field. */
  void write(Output out, int number, Object message) throws IOException {
    out.writeObject(number, values(message), this, false);
  }

  /** The values of a record's components, in a new array. */
  Object[] values(Object message) {
    Object[] values = new Object[forms.length];
    for (int i = 0; i < values.length; i++) {
      try {
        values[i] = accessors[i].invoke(message);
      } catch (ReflectiveOperationException never) {
        throw new IllegalStateException(never);
      }
    }
    return values;
  }

  /**
   * The record with these components.
   *
   * @throws IllegalArgumentException when its constructor refuses them
   */
  Object make(Object[] values) {
    try {
      return make(constructor, values);
    } catch (IOException refused) {
      throw new IllegalArgumentException(refused.getMessage(), refused);
    }
  }

  /** Encodes a value of the component with this index. */
  byte[] encode(int component, Object value) {
    ProtobufOutput out = new ProtobufOutput(LinkedBuffer.allocate());
    try {
      forms[component].writer.write(out, component + 1, value);
    } catch (IOException never) {
      throw new IllegalStateException(never); // it is written to memory
    }
    return out.toByteArray();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IllegalArgumentException when it is damaged
   */
  Object decode(int component, byte[] bytes) {
    Object[] values = newMessage();
    try {
      mergeFrom(new ByteBufferInput(ByteBuffer.wrap(bytes), false), values);
      return Objects.requireNonNull(values[component], "no value");
    } catch (IOException | RuntimeException damaged) {
      throw new IllegalArgumentException(
          "damaged " + accessors[component].getName() + ": " + damaged.getMessage(), damaged);
    }
  }

  /** Reads a record that is a field. */
  Object read(Input in) throws IOException {
    return make(constructor, in.mergeObject(null, this));
  }

  @Override
  public void writeTo(Output out, Object[] values) throws IOException {
    for (int i = 0; i < forms.length; i++) {
      forms[i].writer.write(out, i + 1, values[i]);
    }
  }

  @Override
  public void mergeFrom(Input in, Object[] values) throws IOException {
    for (int number = in.readFieldNumber(this); number != 0; number = in.readFieldNumber(this)) {
      if (number <= forms.length) {
        values[number - 1] = forms[number - 1].reader.read(in, values[number - 1]);
      } else if (WireFormat.getTagWireType(((ByteBufferInput) in).getLastTag())
          == WireFormat.WIRETYPE_START_GROUP) {
        // Nobody writes groups, and Protostuff would follow each into the next without a bound.
        throw new IOException("a group in field " + number);
      } else {
        in.handleUnknownField(number, this);
      }
    }
  }

  @Override
  public Object[] newMessage() {
    Object[] values = new Object[forms.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = forms[i].absent;
    }
    return values;
  }

  @Override
  public boolean isInitialized(Object[] values) {
    return !Arrays.asList(values).contains(null);
  }

  @Override
  public String getFieldName(int number) {
    return Integer.toString(number);
  }

  @Override
  public int getFieldNumber(String name) {
    return Integer.parseInt(name);
  }

  @Override
  public String messageName() {
    return type.getSimpleName();
  }

  @Override
  public String messageFullName() {
    return type.getName();
  }

  @Override
  public Class<Object[]> typeClass() {
    return Object[].class;
  }
}
