package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code sandrift host unit}: logs in to an attached volume, and retries until the cluster answers.
 * Its options log out instead, add missing paths, or update an earlier version's setup. The
 * volume's systemd unit runs this hidden command, which needs no admin API token.
 */
@Command(
    name = "unit",
    hidden = true,
    description = "Log in to an attached volume as soon as the cluster answers. For systemd.",
    footer = "  sandrift host unit db")
final class UnitCommand extends HostVolumeCommand {

  private static final Logger LOG = LoggerFactory.getLogger(UnitCommand.class);
  private static final Duration LOGIN_PAUSE = Duration.ofSeconds(5);
  private static final Duration PATH_PAUSE = Duration.ofSeconds(30);

  /** At least a day. */
  private static final int PATH_ROUNDS = 2880;

  @Option(names = "--stop", description = "Log out instead, unless the disk is in use.")
  private boolean isStop;

  @Option(names = "--paths", description = "Only add missing paths, as their servers return.")
  private boolean isForPaths;

  @Option(names = "--renew", description = "Only update what an earlier version has set up.")
  private boolean isRenewal;

  UnitCommand(Function<String, HostVolume> volumes) {
    super(volumes);
  }

  @Override
  void run(HostVolume volume) throws IOException {
    if (isStop) {
      stop(volume);
    } else if (isForPaths) {
      addPaths(volume);
    } else if (isRenewal) {
      Closeable lock = volume.file.lock();
      try (lock) {
        volume.renew(volume.file.require());
      }
    } else {
      start(volume);
    }
  }

  /** After a power cut, a host may be up before all servers, or before some. */
  private static void start(HostVolume volume) throws IOException {
    while (!tryLogin(volume, true)) {
      LockSupport.parkNanos(LOGIN_PAUSE.toNanos());
    }
    if (volume.lacksPaths(volume.file.require())) {
      volume.boot.addPathsLater();
    }
  }

  /** Takes no lock, since 'host detach' holds it while it stops the unit. */
  private static void stop(HostVolume volume) throws IOException {
    if (volume.boot.isShuttingDown()) {
      volume.abandonIfUnreachable();
    }
    volume.logOut();
  }

  private static void addPaths(HostVolume volume) throws IOException {
    for (int round = 0; round < PATH_ROUNDS && volume.lacksPaths(volume.file.require()); round++) {
      LockSupport.parkNanos(PATH_PAUSE.toNanos());
      tryLogin(volume, false);
    }
  }

  private static boolean tryLogin(HostVolume volume, boolean mounts) throws IOException {
    Closeable lock = volume.file.lock();
    try (lock) {
      Attachment attachment = volume.file.require();
      volume.logIn(attachment);
      if (mounts) {
        volume.boot.mountLater(attachment.mountPoint());
      }
      return true;
    } catch (HostFailure failure) {
      if (volume.isFenced(volume.file.require())) {
        throw new CommandFailure(
            ExitCode.DENIED,
            "volume '%s' was taken from this host; run 'sandrift host detach %s'"
                .formatted(volume.name, volume.name),
            failure);
      }
      LOG.warn("The login to {} is tried again: {}", volume.name, failure.getMessage());
      return false;
    }
  }
}
