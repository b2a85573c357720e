package io.sandrift.server.node;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminServer;
import io.sandrift.server.admin.http.AuditLog;
import io.sandrift.server.admin.http.RequestAuthenticator;
import io.sandrift.server.admin.http.SignInTokens;
import io.sandrift.server.admin.http.Tokens;
import io.sandrift.server.admin.http.Users;
import io.sandrift.server.admin.http.connection.RequestLimits;
import io.sandrift.server.monitoring.audit.AuditTrail;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.server.node.setup.PrivateFile;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.files.LocalToken;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Builds the admin API's HTTP server from the settings: its address, TLS, authentication and audit
 * log. Refuses settings that would expose the API to other machines by accident.
 */
final class AdminSetup {

  private AdminSetup() {}

  /**
   * Where the admin API is to listen.
   *
   * @throws SetupException if there is no such host, or if other machines could reach the API and
   *     the settings don't allow it, or tokens would cross the network unencrypted without {@code
   *     admin.insecure}
   */
  static InetSocketAddress address(NodeSettings settings) throws SetupException {
    HostPort address = settings.get(ServerSettings.ADMIN_ADDRESS);
    InetSocketAddress resolved;
    try {
      resolved = address.resolve();
    } catch (UnknownHostException e) {
      throw new SetupException(
          "admin.address " + address + ": there is no host '" + address.host() + "'", e);
    }
    if (resolved.getAddress().isLoopbackAddress()) {
      for (HostPort shared : settings.get(ServerSettings.ADMIN_GROUP)) {
        if (!shared.host().matches("127[.\\d]+|localhost|::1")) {
          throw new SetupException(
              "admin.group %s can be reached from other machines, and admin.address can't; set that first"
                  .formatted(shared));
        }
      }
      return resolved;
    }
    if (!settings.get(ServerSettings.ADMIN_ALLOW_REMOTE)) {
      throw new SetupException(
          "admin.address "
              + address
              + " can be reached from other machines; use 127.0.0.1, or set"
              + " admin.allow-remote=true, which asks everybody for a token");
    }
    if (settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE).isEmpty()
        && !settings.get(ServerSettings.ADMIN_INSECURE)) {
      throw new SetupException(
          "admin.address "
              + address
              + " can be reached from other machines, and without TLS tokens can be read on the"
              + " way; set admin.tls.certificate and admin.tls.key, or admin.insecure=true if"
              + " nobody listens on that network");
    }
    return resolved;
  }

  /**
   * The audit log of changes made through the API.
   *
   * @throws SetupException if the directory can't be used
   */
  static AuditLog audit(NodeSettings settings, Path directory) throws SetupException {
    try {
      return new AuditLog(
          directory, settings.get(ServerSettings.AUDIT_MAX_SIZE) / AuditTrail.FILES);
    } catch (IOException e) {
      throw new SetupException("the audit log in " + directory + " can't be opened: " + e, e);
    }
  }

  /**
   * Starts the server of the API. On loopback, and without {@code admin.token-file}, it gets a
   * {@link LocalToken}.
   *
   * @throws SetupException if the address, or a file that the settings name, can't be used
   */
  static AdminServer start(
      NodeSettings settings,
      InetSocketAddress address,
      AuditLog audit,
      String serverId,
      Users users,
      SignInTokens signIns,
      List<AdminResource> resources,
      CloseableStack parts)
      throws SetupException {
    String tokenFile = settings.get(ServerSettings.ADMIN_TOKEN_FILE);
    boolean requiresToken = settings.get(ServerSettings.ADMIN_REQUIRE_TOKEN);
    LocalToken local =
        requiresToken && tokenFile.isEmpty() && address.getAddress().isLoopbackAddress()
            ? LocalToken.in(Path.of(settings.get(ServerSettings.DATA_DIR)))
            : null;
    String token = tokenFile.isEmpty() ? Tokens.make() : token(tokenFile);
    RequestAuthenticator entry =
        new RequestAuthenticator(
            address.getAddress(),
            requiresToken,
            users,
            signIns,
            tokenFile.isEmpty() && local == null ? null : token,
            local,
            InstantSource.system());
    RequestLimits limits =
        RequestLimits.DEFAULTS.behind(
            TargetPortals.proxies(settings.get(ServerSettings.LIMIT_PROXIES)));
    AdminServer server =
        parts.add(
            new AdminServer(address, tls(settings), entry, audit, serverId, limits, resources));
    try {
      server.start();
    } catch (IOException e) {
      throw new SetupException(String.valueOf(e.getMessage()), e);
    }
    if (local != null) {
      try {
        local.write(token, new InetSocketAddress(address.getAddress(), server.port()));
      } catch (IOException e) {
        throw new SetupException(
            "the admin token can't be written to %s (%s); fix that, or set admin.token-file"
                .formatted(local.file(), e),
            e);
      }
    }
    return server;
  }

  /**
   * @throws SetupException if the token file, the certificate or its key can't be used
   */
  static void checkFiles(NodeSettings settings) throws SetupException {
    String tokenFile = settings.get(ServerSettings.ADMIN_TOKEN_FILE);
    if (!tokenFile.isEmpty()) {
      token(tokenFile);
    }
    tls(settings);
  }

  private static @Nullable SSLContext tls(NodeSettings settings) throws SetupException {
    String certificate = settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE);
    String key = settings.get(ServerSettings.ADMIN_TLS_KEY);
    if (certificate.isEmpty() && key.isEmpty()) {
      return null;
    }
    if (certificate.isEmpty() || key.isEmpty()) {
      throw new SetupException(
          "admin.tls.certificate and admin.tls.key belong together; set both, or neither");
    }
    return PemFiles.serverContext(
        Path.of(certificate),
        Path.of(key),
        "admin.tls.key",
        MachineSettings.of(settings).isPresent()
            ? ClusterDirectory.of(settings).dashboardCertificate()
            : null);
  }

  /** The TLS context for the shared address {@code admin.group}; null for plain HTTP. */
  static @Nullable SSLContext groupTls(NodeSettings settings) throws SetupException {
    ClusterDirectory directory = ClusterDirectory.of(settings);
    Path file = directory.groupCertificate();
    return Path.of(settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE))
                .equals(directory.certificate())
            && Files.exists(file)
        ? PemFiles.serverContext(file, file, "cluster.dir", directory.dashboardCertificate())
        : tls(settings);
  }

  private static String token(String file) throws SetupException {
    String token = PrivateFile.firstLine("admin.token-file", Path.of(file));
    if (token.length() < 20) {
      throw new SetupException(
          "admin.token-file: "
              + file
              + " holds a token of "
              + token.length()
              + " characters, expected 20 or more; make one with: head -c 32 /dev/urandom |"
              + " base64");
    }
    return token;
  }
}
