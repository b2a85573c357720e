package io.sandrift.volume.cli.disk;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.disks.DiskAdditionRequest;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The code that the {@code sandrift disk} commands share: it calls the admin API, waits for a disk
 * to be drained, and prints the table of disks.
 */
public final class DiskCalls {
  public static final String DISKS = "/v1/disks";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** A move that has failed is tried again, so only a lasting problem ends the wait. */
  private static final Duration TIMEOUT = Duration.ofSeconds(45);

  private final AdminMixin admin;
  private final Supplier<AdminClient> server;

  public DiskCalls(AdminMixin admin) {
    this(admin, admin::connect);
  }

  public DiskCalls(AdminMixin admin, Supplier<AdminClient> server) {
    this.admin = admin;
    this.server = server;
  }

  public Answer<DisksView> change(String disk, String action, ApiRequest body) {
    String path = pathOf(disk, action);
    return server.get().post(path, body, DisksView.class);
  }

  static String pathOf(String disk, String action) {
    return split(disk).stream()
        .map(ApiPaths::encoded)
        .collect(Collectors.joining("/", DISKS + "/", "/" + action));
  }

  /** The server and the disk's name. */
  public static List<String> split(String disk) {
    String[] parts = disk.split(":", -1);
    if (parts.length != 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + disk + "' is no disk; write SERVER:DISK, such as c:d2");
    }
    return List.of(parts);
  }

  public static DiskAdditionRequest addition(
      List<Path> mounts,
      @Nullable String server,
      @Nullable String diskClass,
      boolean allowsPlain,
      boolean areDirectories) {
    return new DiskAdditionRequest(
        Optional.ofNullable(server),
        mounts.stream().map(path -> path.toAbsolutePath().normalize().toString()).toList(),
        areDirectories,
        diskClass,
        allowsPlain);
  }

  /** Refuses a wrong name before a device is erased. */
  public static @Nullable String checkedClass(@Nullable String name) {
    try {
      return name == null ? null : DiskClass.parse(name);
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Prints progress while a disk is in a state, and returns the list of disks after it. */
  public Answer<DisksView> awaitEnd(String name, DiskView.State state) {
    AdminClient client = server.get();
    String told = "";
    long progressAt = System.nanoTime();
    while (true) {
      Answer<DisksView> answer = list(client);
      DiskView disk = answer.value().find(name).orElse(null);
      if (disk == null || disk.state().is(DiskView.State.DRAINED)) {
        return answer;
      }
      String advice = ControlCharacters.escapeLine(disk.advice());
      if (!disk.state().is(state)) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            "disk %s is %s now%s"
                .formatted(name, disk.state(), advice.isEmpty() ? "" : ": " + advice));
      }
      String line =
          "%s: %s of %s left"
              .formatted(
                  state, new ByteSize(disk.usedBytes()), Words.counted(disk.volumes(), "volume"));
      if (disk.volumes() == 0) {
        line = state + ": no copies are left to move";
      }
      if (!line.equals(told) || advice.isEmpty()) {
        progressAt = System.nanoTime();
      }
      if (!line.equals(told)) {
        admin.note(line);
        told = line;
      }
      if (System.nanoTime() - progressAt > TIMEOUT.toNanos()) {
        throw new CommandFailure(
            ExitCode.FAILURE,
            advice + "; the server keeps trying, and 'sandrift disk undrain' stops it");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  public static Answer<DisksView> list(AdminClient client) {
    return client.get(DISKS, DisksView.class);
  }

  /** Prints the disks of the server that has got more. */
  public void printAdded(Answer<DisksView> answer) {
    print(answer);
    answer.value().disks().stream()
        .filter(disk -> disk.name().equals(ServerDisks.DATA_DIRECTORY))
        .findFirst()
        .flatMap(DiskCalls::noteOf)
        .ifPresent(admin.err()::println);
    admin.err().flush();
  }

  /** Present if a data directory still takes copies beside added disks. */
  public static Optional<String> noteOf(@Nullable DiskView dataDirectory) {
    return Optional.ofNullable(dataDirectory)
        .filter(disk -> disk.state().is(DiskView.State.OK))
        .map(
            disk ->
                "Note: the data directory takes copies too. If it is on the system disk, run 'sandrift disk drain %s:data-dir'."
                    .formatted(disk.server()));
  }

  public void print(Answer<DisksView> answer) {
    admin.print(answer, DiskTable::of);
    DisksView all = answer.value();
    all.disks().stream().map(DiskView::slow).filter(Objects::nonNull).forEach(admin::note);
    if (all.missing() != null) {
      all.missing().forEach(absent -> admin.note(absent.reason()));
    }
  }
}
