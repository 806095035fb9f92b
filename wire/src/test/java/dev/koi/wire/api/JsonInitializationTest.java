package dev.koi.wire.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class JsonInitializationTest {

  @Test
  void twoThreadsMayBeTheFirstToUseJson() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    for (int round = 0; round < 8; round++) {
      try (var fresh =
              new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
          ExecutorService threads = Executors.newFixedThreadPool(2)) {
        CyclicBarrier start = new CyclicBarrier(2);
        List<Callable<Class<?>>> uses =
            List.of(
                () -> initialize(ApiJson.class, fresh, start),
                () -> initialize(DefinitionJson.class, fresh, start));
        for (Future<Class<?>> use : threads.invokeAll(uses)) {
          assertThat(use.get().getClassLoader()).isSameAs(fresh);
        }
      }
    }
  }

  private static Class<?> initialize(Class<?> type, ClassLoader loader, CyclicBarrier start)
      throws Exception {
    Thread.currentThread().setContextClassLoader(loader);
    start.await();
    return Class.forName(type.getName(), true, loader);
  }
}
