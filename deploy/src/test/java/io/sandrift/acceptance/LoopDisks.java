package io.sandrift.acceptance;

import static org.awaitility.Awaitility.await;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.linux.Login;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Disks for a machine without the kernel's initiator: QEMU logs in and exports a file, and a loop
 * device lies on that.
 */
public final class LoopDisks implements HostDisks, AutoCloseable {

  private record Export(Login login, String secret, Path file, Process qemu, String device) {}

  /** Whether the disks claim to be connected. */
  public volatile boolean isUp = true;

  private final Host host = new LinuxSystem();
  private final Map<String, Export> exports = new ConcurrentHashMap<>();
  private final Path directory;

  public LoopDisks(Path directory) {
    this.directory = directory;
  }

  @Override
  public Disk connect(String key, Login login, String secret) {
    exports.computeIfAbsent(key, none -> export(directory.resolve(key), login, secret));
    return find(key).orElseThrow();
  }

  @Override
  public Optional<Disk> find(String key) {
    return Optional.ofNullable(exports.get(key))
        .map(
            export ->
                new Disk(
                    key,
                    export.login().initiator(),
                    export.login().target(),
                    export.login().portals(),
                    export.device(),
                    isUp));
  }

  @Override
  public List<Disk> all() {
    return exports.keySet().stream().flatMap(key -> find(key).stream()).toList();
  }

  /** QEMU reads a disk's size only at its login. */
  @Override
  public void rescan(Disk disk) {}

  /** A fenced export would retry without end. */
  @Override
  public void cutOff(Disk disk) {
    end(exports.remove(disk.key()));
  }

  @Override
  public void disconnect(String key) {
    find(key)
        .ifPresent(
            disk -> {
              host.run("blockdev", "--flushbufs", disk.path());
              cutOff(disk);
            });
  }

  @Override
  public void close() {
    all().forEach(this::cutOff);
  }

  private Export export(Path file, Login login, String secret) {
    host.run("touch", file.toString());
    String source =
        "driver=iscsi,node-name=disk,discard=unmap,transport=tcp,lun=0,portal=%s,target=%s,initiator-name=%s,user=%s,password-secret=chap,read-only=%s"
            .formatted(
                login.portals().get(0),
                login.target(),
                login.initiator(),
                login.chapUser(),
                login.readOnly() ? "on" : "off");
    try {
      Process qemu =
          new ProcessBuilder(
                  "qemu-storage-daemon",
                  "--object",
                  "secret,id=chap,data=" + secret,
                  "--blockdev",
                  source,
                  "--export",
                  "type=fuse,id=file,node-name=disk,mountpoint="
                      + file
                      + ",writable="
                      + (login.readOnly() ? "off" : "on"))
              .inheritIO()
              .start();
      await().atMost(Duration.ofSeconds(60)).until(() -> Files.size(file) > 0);
      String device =
          (login.readOnly()
                  ? host.run("losetup", "--find", "--show", "--read-only", file.toString())
                  : host.run("losetup", "--find", "--show", file.toString()))
              .strip();
      return new Export(login, secret, file, qemu, device.substring("/dev/".length()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void end(Export export) {
    export.qemu().destroyForcibly().onExit().join();
    host.run("losetup", "--detach", "/dev/" + export.device());
    host.run("umount", "--lazy", export.file().toString());
  }
}
