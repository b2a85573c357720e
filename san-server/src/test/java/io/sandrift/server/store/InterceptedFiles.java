package io.sandrift.server.store;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;

/** Lets a test see each call of an open file before it is made, and fail it. */
public final class InterceptedFiles {
  public interface Hook {
    void before(Path file, String method, Object[] arguments) throws IOException;
  }

  private InterceptedFiles() {}

  public static StoreOpener opener(Path directory, Hook hook) {
    return new StoreOpener(directory, StoreOptions.DEFAULT, of(new SystemFiles(), hook), List.of());
  }

  public static FileLayer of(FileLayer files, Hook hook) {
    return proxy(
        FileLayer.class,
        (self, method, arguments) -> {
          Object result = call(files, method, arguments);
          return result instanceof FileLayer.ExtentFile file
              ? of(file, (Path) arguments[0], hook)
              : result;
        });
  }

  private static FileLayer.ExtentFile of(FileLayer.ExtentFile file, Path path, Hook hook) {
    return proxy(
        FileLayer.ExtentFile.class,
        (self, method, arguments) -> {
          hook.before(path, method.getName(), arguments);
          return call(file, method, arguments);
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
