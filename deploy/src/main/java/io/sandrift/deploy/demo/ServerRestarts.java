package io.sandrift.deploy.demo;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Restarts a demo's servers whenever they exit, so that the user can kill them. Each server gets a
 * daemon thread.
 *
 * @param pause for how long a server stays down
 * @param isOver whether the demo is ending
 */
record ServerRestarts(Duration pause, BooleanSupplier isOver, Consumer<String> tell) {

  /** Waits until a restarted server works, and returns its line for the terminal. */
  @FunctionalInterface
  interface Readiness {
    String await() throws IOException, InterruptedException;
  }

  void watch(String name, DemoServer server, Readiness readiness) {
    new DefaultThreadFactory("demo-revival", true)
        .newThread(() -> restartOnExit(name, server, readiness))
        .start();
  }

  private void restartOnExit(String name, DemoServer server, Readiness readiness) {
    while (!isOver.getAsBoolean()) {
      try {
        server.process().waitFor();
        if (isOver.getAsBoolean()) {
          return;
        }
        Duration away = server.takeRestartDelay(pause);
        tell.accept(name + " has ended, and is started again in " + away.toSeconds() + " s");
        TimeUnit.MILLISECONDS.sleep(away.toMillis());
        server.startAgain();
        tell.accept(name + " is back\n" + readiness.await());
      } catch (IOException e) {
        if (!isOver.getAsBoolean()) {
          tell.accept(String.valueOf(e.getMessage()));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
