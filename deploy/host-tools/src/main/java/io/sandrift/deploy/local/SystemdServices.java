package io.sandrift.deploy.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs ZooKeeper and the server as systemd units. */
public final class SystemdServices implements Services {

  static final String USER = "sandrift";

  @Override
  public void start(Service service) throws IOException {
    systemctl("enable", "--now", unit(service));
  }

  @Override
  public void stop(Service service) throws IOException {
    systemctl("stop", unit(service));
  }

  @Override
  public void restart(Service service) throws IOException {
    systemctl("restart", unit(service));
  }

  @Override
  public void disable(Service service) throws IOException {
    systemctl("disable", unit(service));
  }

  @Override
  public void handOver(Path tree) throws IOException {
    run(List.of("chown", "-R", USER + ":", tree.toString()));
  }

  @Override
  public void changeUid(int uid, List<Path> trees) throws IOException {
    String before = run(List.of("id", "-u", USER));
    if (before.equals(Integer.toString(uid))) {
      return;
    }
    run(List.of("usermod", "--uid", Integer.toString(uid), USER));
    for (Path tree : trees) {
      run(List.of("chown", "-R", "--from=" + before, USER, tree.toRealPath().toString()));
    }
  }

  @Override
  public boolean isClockUnsynchronized() {
    try {
      return run(List.of("timedatectl", "show", "--property=NTPSynchronized", "--value"))
          .equals("no");
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public boolean hasEnded(Service service) throws IOException {
    return systemctl("show", "--property=ActiveState", unit(service))
        .matches(".*=(failed|inactive)");
  }

  @Override
  public String log(Service service) {
    return "see 'journalctl -u " + unit(service) + "'";
  }

  @Override
  public Optional<String> advice(List<Service> started) {
    return Optional.empty();
  }

  private static String unit(Service service) {
    return "sandrift-" + service.command();
  }

  private static String systemctl(String... arguments) throws IOException {
    return run(Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList());
  }

  private static String run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("'" + String.join(" ", command) + "' has failed: " + output);
    }
    return output;
  }
}
