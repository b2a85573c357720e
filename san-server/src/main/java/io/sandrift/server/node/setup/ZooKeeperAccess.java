package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.EnsembleException;
import io.sandrift.load.ensemble.Identity;
import io.sandrift.load.ensemble.Identity.Scheme;
import io.sandrift.load.ensemble.Tls;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the address, credentials and TLS options for connecting to ZooKeeper. For an ensemble they
 * come from the settings; for an embedded ZooKeeper, from the password in its server's data
 * directory.
 */
public final class ZooKeeperAccess {

  static final String PASSWORD_FILE = "zookeeper-password";

  static final String INTERNAL_USER = "sandrift";
  private static final int PASSWORD_BYTES = 24;

  private ZooKeeperAccess() {}

  /**
   * Access to the ensemble of {@code zookeeper.connect}.
   *
   * @throws SetupException if a file can't be used, or others can read it
   */
  public static Ensemble ofSettings(NodeSettings settings) throws SetupException {
    ClusterDirectory directory = ClusterDirectory.of(settings);
    Machine machine = MachineSettings.of(settings).map(MachineState::machine).orElse(null);
    return new Ensemble(
        settings.get(ServerSettings.ZOOKEEPER_CONNECT),
        tls(settings),
        identity(settings),
        settings.get(ServerSettings.ZOOKEEPER_OPEN_ZNODES),
        machine == null ? null : () -> directory.otherMembers(machine));
  }

  /**
   * Access to the member on this machine.
   *
   * @param fallback the members to try if that one stays away; null for none, which only a client
   *     that changes the configuration needs
   */
  public static Ensemble ofMachine(
      ClusterDirectory directory,
      Machine machine,
      @Nullable Supplier<List<InetSocketAddress>> fallback)
      throws SetupException {
    return new Ensemble(
        MachineSettings.connectString(machine),
        new Tls(directory.trusted(), directory.certificate()),
        identity(Scheme.DIGEST, INTERNAL_USER, "cluster.dir", directory.zookeeperPassword()),
        false,
        fallback);
  }

  /**
   * Access to this server's embedded ZooKeeper. It needs a password, since other users of the
   * machine can reach its port.
   *
   * @param passwordFile created if missing
   * @throws SetupException if the file can't be used, or others can read it
   */
  public static Ensemble ofEmbedded(String connectString, Path passwordFile) throws SetupException {
    if (!Files.exists(passwordFile)) {
      byte[] password = new byte[PASSWORD_BYTES];
      new SecureRandom().nextBytes(password);
      try {
        PrivateFile.create(passwordFile, HexFormat.of().formatHex(password));
      } catch (IOException e) {
        throw new SetupException(passwordFile + " can't be written: " + e.getMessage(), e);
      }
    }
    return new Ensemble(
        connectString,
        null,
        identity(Scheme.DIGEST, INTERNAL_USER, "the ZooKeeper inside", passwordFile),
        false);
  }

  /**
   * The flags, except the address, with which another server on this machine reaches an embedded
   * ZooKeeper.
   *
   * @param dataDir the data directory of the server that embeds it
   */
  public static List<String> flagsForEmbedded(Path dataDir) {
    return List.of(
        ServerSettings.ZOOKEEPER_SCHEME.flag(),
        Scheme.DIGEST.name().toLowerCase(Locale.ROOT),
        ServerSettings.ZOOKEEPER_USER.flag(),
        INTERNAL_USER,
        ServerSettings.ZOOKEEPER_PASSWORD_FILE.flag(),
        dataDir.resolve(PASSWORD_FILE).toString());
  }

  private static @Nullable Identity identity(NodeSettings settings) throws SetupException {
    String user = settings.get(ServerSettings.ZOOKEEPER_USER);
    String file = settings.get(ServerSettings.ZOOKEEPER_PASSWORD_FILE);
    if (user.isEmpty() != file.isEmpty()) {
      throw new SetupException(
          "zookeeper.user and zookeeper.password-file belong together; set both, or neither");
    }
    return user.isEmpty()
        ? null
        : identity(
            Scheme.valueOf(settings.get(ServerSettings.ZOOKEEPER_SCHEME).toUpperCase(Locale.ROOT)),
            user,
            ServerSettings.ZOOKEEPER_PASSWORD_FILE.key(),
            Path.of(file));
  }

  private static Identity identity(Scheme scheme, String user, String setting, Path file)
      throws SetupException {
    try {
      return new Identity(
          scheme,
          user,
          scheme == Scheme.DIGEST
              ? PrivateFile.exactFirstLine(setting, file)
              : PrivateFile.firstLine(setting, file));
    } catch (IllegalArgumentException e) {
      throw new SetupException(setting + " " + file + ": " + e.getMessage(), e);
    }
  }

  private static @Nullable Tls tls(NodeSettings settings) throws SetupException {
    String authority = settings.get(ServerSettings.ZOOKEEPER_TLS_AUTHORITY);
    String identity = settings.get(ServerSettings.ZOOKEEPER_TLS_IDENTITY);
    if (authority.isEmpty() && identity.isEmpty()) {
      return null;
    }
    if (authority.isEmpty()) {
      throw new SetupException("zookeeper.tls.identity needs zookeeper.tls.authority as well");
    }
    @Nullable Path own = identity.isEmpty() ? null : Path.of(identity);
    if (own != null) {
      PrivateFile.requirePrivate(ServerSettings.ZOOKEEPER_TLS_IDENTITY.key(), own);
    }
    Tls tls = new Tls(Path.of(authority), own);
    try {
      tls.check();
      return tls;
    } catch (EnsembleException e) {
      requireText(ServerSettings.ZOOKEEPER_TLS_AUTHORITY, tls.authority());
      if (own != null) {
        requireText(ServerSettings.ZOOKEEPER_TLS_IDENTITY, own);
      }
      throw new SetupException("zookeeper.tls: " + e.getMessage(), e);
    }
  }

  /** Reports the encoding if that makes a file unreadable. */
  private static void requireText(Setting<String> setting, Path file) throws SetupException {
    try {
      TextFile.exact(file);
    } catch (IOException e) {
      throw new SetupException(setting.key() + ": " + e.getMessage(), e);
    }
  }
}
