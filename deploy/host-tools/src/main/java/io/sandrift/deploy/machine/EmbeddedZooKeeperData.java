package io.sandrift.deploy.machine;

import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Migrates the data of a standalone server's embedded ZooKeeper to the first member of a new
 * ensemble. The data are renamed and copied, and are deleted only once the member runs. A plain
 * file replaces their directory, so that no version starts the embedded ZooKeeper again.
 */
record EmbeddedZooKeeperData(Path dataDir) {

  private Path original() {
    return dataDir.resolve("zookeeper");
  }

  private Path moved() {
    return dataDir.resolve("zookeeper.moved");
  }

  /** Whether the data are a single server's. */
  boolean exists() {
    return Files.isDirectory(original());
  }

  /** Returns the password that the znodes are protected with, if they are. */
  Optional<String> password() throws IOException {
    Path file = dataDir.resolve("zookeeper-password");
    return Files.exists(file) && (Files.isDirectory(original()) || Files.isDirectory(moved()))
        ? Optional.of(Files.readString(file))
        : Optional.empty();
  }

  /** Keeps any server from running until the result is closed. */
  Closeable lock() throws IOException {
    Path file = dataDir.resolve("lock");
    if (Files.notExists(file)) {
      return () -> {};
    }
    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      channel.close();
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "a server runs on %s, as process %s; stop it, then repeat"
              .formatted(dataDir, Files.readString(file).strip()));
    }
    return channel;
  }

  /** Keeps the embedded ZooKeeper from starting. */
  void retire(ClusterDirectory directory) throws IOException {
    if (Files.isDirectory(original())) {
      DurableFiles.rename(original(), moved());
    }
    if (Files.notExists(dataDir)) {
      directory.chownToOwner(Files.createDirectories(dataDir));
    }
    directory.write(original(), "This server uses the ZooKeeper in " + directory.path() + ".\n");
  }

  /** Copies the retired data, if there are any. */
  void copyTo(ClusterDirectory directory) throws IOException {
    Path source = moved().resolve("data/version-2");
    if (Files.notExists(source)) {
      return;
    }
    Path target = directory.zookeeper().resolve("data/version-2");
    Files.createDirectories(target);
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        Path copy = Files.copy(file, target.resolve(file.getFileName()), LinkOption.NOFOLLOW_LINKS);
        directory.chownToOwner(copy);
        try (FileChannel channel = FileChannel.open(copy, LinkOption.NOFOLLOW_LINKS)) {
          channel.force(true);
        }
      }
    }
    for (Path each :
        List.of(target, directory.zookeeper().resolve("data"), directory.zookeeper())) {
      directory.chownToOwner(each);
      DurableFiles.syncDirectory(each);
    }
  }

  void delete() throws IOException {
    ClusterDirectory.delete(moved());
  }
}
