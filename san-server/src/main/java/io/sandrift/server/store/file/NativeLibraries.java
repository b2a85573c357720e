package io.sandrift.server.store.file;

import com.sun.jna.Platform;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the store's native libraries, never from the data disk: the process dies of SIGBUS when it
 * needs a page of a library whose file system has shut down.
 *
 * <p>An installation has them in {@code native/linux-MACHINE} beside its jars. Without one, as in
 * tests and on other systems, each is unpacked from its jar into the temporary directory, and
 * deleted once it is loaded. Safe for all threads.
 */
public final class NativeLibraries {

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibraries.class);

  private static boolean isRocksDbLoaded;

  private NativeLibraries() {}

  /** Tells JNA where its library is, unless the launcher has. Call it before JNA's first use. */
  static void locateJna() {
    installed().ifPresent(directory -> setIfAbsent("jna.boot.library.path", directory.toString()));
    // JNA's default is below the user's home, which is the data directory of a packaged server.
    setIfAbsent("jna.tmpdir", System.getProperty("java.io.tmpdir"));
  }

  /** Loads RocksDB's library, once for the process. */
  public static synchronized void loadRocksDb() throws StoreException {
    if (isRocksDbLoaded) {
      return;
    }
    String name = Environment.getJniLibraryFileName("rocksdbjni");
    Optional<Path> installed = installed().filter(place -> Files.exists(place.resolve(name)));
    if (installed.isPresent()) {
      loadRocksDbFrom(installed.get());
    } else {
      unpackRocksDb();
    }
    isRocksDbLoaded = true;
  }

  private static void loadRocksDbFrom(Path directory) throws StoreException {
    try {
      RocksDB.loadLibrary(List.of(directory.toString()));
    } catch (UnsatisfiedLinkError e) {
      throw new StoreException(
          "RocksDB's native library can't be loaded: "
              + e.getMessage()
              + ". Install Sandrift on a file system that is mounted without noexec",
          e);
    }
  }

  private static void unpackRocksDb() throws StoreException {
    try {
      Path directory = Files.createTempDirectory("sandrift-native");
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        RocksDB.loadLibrary();
      } finally {
        delete(directory);
      }
    } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
      throw new StoreException(
          "RocksDB's native library for "
              + System.getProperty("os.name")
              + " on "
              + System.getProperty("os.arch")
              + " is not in lib/native, and can't be loaded from its jar through "
              + System.getProperty("java.io.tmpdir")
              + ": "
              + e.getMessage()
              + ". The packages serve on Linux on x86-64 and ARM64. Elsewhere, build from source,"
              + " and give Java a temporary directory that is writable and mounted without noexec",
          e);
    }
  }

  /** Deletes now, because a killed process would leave its copy behind. */
  private static void delete(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(directory);
    } catch (IOException e) {
      LOG.debug("{} stays: this system doesn't delete a loaded library", directory, e);
    }
  }

  /** The installation's directory for this machine, if there is one. */
  private static Optional<Path> installed() {
    CodeSource source = NativeLibraries.class.getProtectionDomain().getCodeSource();
    if (!Platform.isLinux() || source == null || source.getLocation() == null) {
      return Optional.empty();
    }
    if (!source.getLocation().getProtocol().equals("file")) {
      return Optional.empty();
    }
    try {
      Path jar = Path.of(source.getLocation().toURI());
      // Named as uname -m names it.
      String machine = Platform.ARCH.replace('-', '_');
      return Optional.of(jar.resolveSibling("native/linux-" + machine)).filter(Files::isDirectory);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  private static void setIfAbsent(String property, String value) {
    System.getProperties().putIfAbsent(property, value);
  }
}
