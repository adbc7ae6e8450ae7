package bindery.raft.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Accesses private members of Ratis by reflection. Each method throws {@link IllegalStateException}
 * if this version of Ratis lacks the member.
 */
final class RatisInternals {
  private RatisInternals() {}

  /** Returns a class by its name below the package {@code org.apache.ratis}. */
  static Class<?> type(String name) {
    try {
      return Class.forName("org.apache.ratis." + name);
    } catch (ClassNotFoundException e) {
      throw incompatible(e);
    }
  }

  static Field field(Class<?> type, String name) {
    try {
      Field field = type.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw incompatible(e);
    }
  }

  static Method method(Class<?> type, String name, Class<?>... parameters) {
    try {
      Method method = type.getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (NoSuchMethodException e) {
      throw incompatible(e);
    }
  }

  static @Nullable Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw incompatible(e);
    }
  }

  static IllegalStateException incompatible(ReflectiveOperationException cause) {
    return new IllegalStateException(
        "cannot use a private member of Ratis (expected the internals of Ratis 3.3.0): " + cause,
        cause);
  }
}
