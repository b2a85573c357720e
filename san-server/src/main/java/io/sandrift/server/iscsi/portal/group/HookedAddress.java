package io.sandrift.server.iscsi.portal.group;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A floating IP address that is moved by running the administrator's hook program, as {@code HOOK
 * take ADDRESS} and {@code HOOK release ADDRESS}. The program's standard error goes to the
 * server's.
 *
 * @param limit the time after which the program is killed, and counts as failed
 */
public record HookedAddress(Path hook, InetAddress address, Duration limit)
    implements FloatingAddress {
  /** How long a server lets its hook run. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public void take() throws IOException {
    run("take");
  }

  @Override
  public void release() throws IOException {
    run("release");
  }

  private void run(String verb) throws IOException {
    List<String> command = List.of(hook.toString(), verb, NetUtil.toAddressString(address));
    String named = "'" + String.join(" ", command) + "'";
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException(named + " did not end within " + limit.toMillis() + " ms");
      }
      if (process.exitValue() != 0) {
        throw new IOException(named + " ended with exit code " + process.exitValue());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(named + " was interrupted", e);
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }
}
