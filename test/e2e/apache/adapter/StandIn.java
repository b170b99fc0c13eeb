package adapter;

import static net.bytebuddy.matcher.ElementMatchers.isDeclaredBy;
import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.nameContains;
import static net.bytebuddy.matcher.ElementMatchers.not;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.scaffold.subclass.ConstructorStrategy;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import org.objenesis.ObjenesisHelper;

/** Makes any object look like an instance of one of Kafka's classes. Methods are matched by name and arity. */
final class StandIn {
  private static final Map<Class<?>, Class<?>> SUBCLASSES = new ConcurrentHashMap<>();

  static <T> T of(Class<T> type, Object delegate) {
    var subclass = SUBCLASSES.computeIfAbsent(type, StandIn::subclassOf);
    var instance = ObjenesisHelper.newInstance(subclass);
    InvocationHandler handler =
        delegate instanceof InvocationHandler own ? own : (self, method, args) -> call(delegate, method, args);
    try {
      subclass.getField("handler").set(instance, handler);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return type.cast(instance);
  }

  private static Class<?> subclassOf(Class<?> type) {
    return new ByteBuddy()
        .subclass(type, ConstructorStrategy.Default.NO_CONSTRUCTORS)
        .defineField("handler", InvocationHandler.class, Modifier.PUBLIC)
        .method(isPublic().and(not(isDeclaredBy(Object.class))).and(not(nameContains("$default$"))))
        .intercept(InvocationHandlerAdapter.toField("handler"))
        .make()
        .load(StandIn.class.getClassLoader())
        .getLoaded();
  }

  /** Calls the delegate's method. A result of another type than the caller expects becomes a stand-in too. */
  static Object call(Object delegate, Method called, Object[] args) throws Throwable {
    for (var method : delegate.getClass().getMethods()) {
      if (!method.getName().equals(called.getName())) continue;
      if (method.getParameterCount() != called.getParameterCount()) continue;
      method.setAccessible(true);
      try {
        var result = method.invoke(delegate, args);
        var type = called.getReturnType();
        return result == null || type.isPrimitive() || type.isInstance(result) ? result : of(type, result);
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }
    throw new Unsupported("calls " + called.getDeclaringClass().getSimpleName() + "." + called.getName());
  }
}
