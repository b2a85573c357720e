package io.sandrift.acceptance;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints what the servers have logged last when a test fails. JUnit loads it as a service. */
public final class ServerLogTail implements TestExecutionListener {

  private static final int MAX_LINES = 80;
  private static final Queue<String> LINES = new ArrayDeque<>();

  static void add(String server, String line) {
    synchronized (LINES) {
      LINES.add(server + " " + line);
      if (LINES.size() > MAX_LINES) {
        LINES.remove();
      }
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    synchronized (LINES) {
      if (result.getStatus() == TestExecutionResult.Status.FAILED && !LINES.isEmpty()) {
        System.out.println("The servers' log when " + test.getDisplayName() + " failed:");
        LINES.forEach(System.out::println);
      }
      if (test.isContainer()) {
        LINES.clear();
      }
    }
  }
}
