package io.sandrift.volume.cli;

import io.sandrift.volume.files.LocalServer;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.PastedToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options for the server's address and the user's credentials. */
public final class AdminOption {

  @Option(
      names = "--admin",
      paramLabel = "[https://]HOST:PORT",
      defaultValue = "${env:SANDRIFT_ADMIN}",
      description = "Admin API of a server (environment: SANDRIFT_ADMIN; default: this machine's).")
  private @Nullable String address;

  @Option(
      names = "--admin-ca",
      paramLabel = "FILE",
      defaultValue = "${env:SANDRIFT_ADMIN_CA}",
      description =
          "PEM file of the certificate authority that signed the server's certificate (environment:"
              + " SANDRIFT_ADMIN_CA; default: those that Java trusts).")
  private @Nullable String authority;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      defaultValue = "${env:SANDRIFT_TOKEN_FILE}",
      description =
          "File with your token, readable only by you (environment: SANDRIFT_TOKEN_FILE, or the"
              + " token itself in SANDRIFT_TOKEN; default ~/.config/sandrift/token if it is"
              + " there).")
  private @Nullable String tokenFile;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /**
   * The server that the user named, or else this machine's.
   *
   * @throws CommandFailure if the address or a file can't be used
   */
  public AdminClient connect() {
    AdminClient server = client(address);
    TargetArguments.check(command, server);
    return server;
  }

  boolean namesServer() {
    return address != null;
  }

  /** As {@link #connect}, for a user who has no token yet. */
  public AdminClient connectWithoutToken() {
    return client(address, null);
  }

  /** As {@link #connect}, with the token in {@link #tokenFile} even if SANDRIFT_TOKEN is set. */
  public AdminClient connectWithTokenFile() {
    return client(address, read(tokenFile()));
  }

  /** The file that the user named, or else the usual one. It may not exist. */
  public Path tokenFile() {
    return tokenFile == null || tokenFile.isEmpty()
        ? Path.of(System.getProperty("user.home", ""), ".config", "sandrift", "token")
        : Path.of(tokenFile);
  }

  /** Whether commands use SANDRIFT_TOKEN instead of {@link #tokenFile}. */
  public boolean prefersTokenVariable() {
    return !namesTokenFile() && !tokenVariable().isEmpty();
  }

  /** Whether a token in {@link #tokenFile} would replace the one that root has on a server. */
  public boolean wouldHideRootsToken() {
    return !namesTokenFile() && LocalServerLookup.find().isPresent();
  }

  private boolean namesTokenFile() {
    return tokenFile != null && !tokenFile.isEmpty();
  }

  private static String tokenVariable() {
    return Optional.ofNullable(System.getenv("SANDRIFT_TOKEN")).orElse("").strip();
  }

  private AdminClient client(@Nullable String named) {
    return client(named, token());
  }

  private AdminClient client(@Nullable String named, @Nullable String token) {
    String trusted = authority == null || authority.isEmpty() ? null : authority;
    // Root's token is safe at another address too, if only the cluster's authority is trusted
    // there.
    boolean mayBeOurs =
        named == null || (token == null && trusted == null && named.strip().startsWith("https://"));
    LocalServer local = mayBeOurs ? LocalServerLookup.find().orElse(null) : null;
    if (local == null || (named != null && !LocalServerLookup.trustsOnlyItsCluster(local))) {
      return AdminClient.at(named == null ? AdminClient.DEFAULT_ADDRESS : named, token, trusted);
    }
    return AdminClient.at(
        named == null ? local.address() : named,
        token == null ? read(Path.of(local.tokenFile())) : token,
        trusted == null ? local.authorityFile() : trusted);
  }

  /** The servers that the user named, separated by commas. No request is sent yet. */
  public List<AdminClient> connectAll() {
    return address == null
        ? List.of(client(null))
        : Stream.of(address.split(",")).map(this::client).toList();
  }

  private @Nullable String token() {
    if (prefersTokenVariable()) {
      return pasted(tokenVariable());
    }
    return namesTokenFile() || Files.isReadable(tokenFile()) ? read(tokenFile()) : null;
  }

  /** A user's token, or else the first line: the token in a server's settings may be any text. */
  static String pasted(String text) {
    return PastedToken.ofUser(text)
        .orElseGet(() -> TextFile.firstLine(text.replaceFirst("(?i)^\\h*Bearer\\s+", "")).strip());
  }

  /** Reads a token from a file that only its owner can read. */
  static String read(Path file) {
    try {
      SecretFile.requirePrivate(file);
      String token = pasted(TextFile.read(file));
      if (token.isEmpty()) {
        throw new IOException(file + " has no secret in its first line");
      }
      return token;
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "--token-file: " + e.getMessage(), e);
    }
  }
}
