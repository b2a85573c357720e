package io.sandrift.volume.cli;

import io.sandrift.volume.files.LocalServer;
import io.sandrift.volume.files.SecretFile;
import io.sandrift.volume.files.TextFile;
import io.sandrift.volume.text.TokenText;
import io.sandrift.volume.text.Words;
import java.io.IOException;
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
      paramLabel = "HOST:PORT",
      defaultValue = "${env:SANDRIFT_ADMIN}",
      description =
          "Admin API of a server (environment: SANDRIFT_ADMIN; default: this machine's). Uses TLS, except on loopback or with http://.")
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
              + " token itself in SANDRIFT_TOKEN; default: your sign-in, or"
              + " ~/.config/sandrift/token).")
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
    return server(address);
  }

  /**
   * The file for the sign-in at a server: the one that the user named, or else that of its cluster.
   * It may not exist.
   *
   * @throws CommandFailure if it holds a sign-in at another cluster
   */
  public LoginFile loginFile(AdminClient server) {
    LoginFile file =
        namedTokenFile().map(LoginFile::new).orElseGet(() -> SavedTokens.ofUser().loginAt(server));
    file.requireNotForeign(server);
    return file;
  }

  /** Whether commands use SANDRIFT_TOKEN instead of a sign-in. */
  public boolean prefersTokenVariable() {
    return namedTokenFile().isEmpty() && !tokenVariable().isEmpty();
  }

  /** Whether a sign-in would replace the token that root has on a server. */
  public boolean wouldHideRootsToken() {
    return namedTokenFile().isEmpty() && LocalServerLookup.find().isPresent();
  }

  private Optional<Path> namedTokenFile() {
    return Optional.ofNullable(tokenFile).filter(name -> !name.isEmpty()).map(Path::of);
  }

  private static String tokenVariable() {
    return Optional.ofNullable(System.getenv("SANDRIFT_TOKEN")).orElse("").strip();
  }

  private AdminClient client(@Nullable String named) {
    AdminClient server = server(named);
    return token(server)
        .map(server::withToken)
        .or(() -> asRoot(named))
        .orElseGet(() -> SavedTokens.ofUser().withheldFrom(server));
  }

  private Optional<String> namedAuthority() {
    return Optional.ofNullable(authority).filter(file -> !file.isEmpty());
  }

  /** A client without a token. */
  private AdminClient server(@Nullable String named) {
    LocalServer local = named == null ? LocalServerLookup.find().orElse(null) : null;
    if (local != null) {
      return AdminClient.at(local.address(), null, namedAuthority().orElse(local.authorityFile()));
    }
    return AdminClient.at(
        named == null ? AdminClient.DEFAULT_ADDRESS : named, null, namedAuthority().orElse(null));
  }

  /**
   * A client with the token that root has on a machine of a cluster. That token goes to another
   * address only with TLS, and only if the cluster's own authority is all that is trusted there.
   */
  private Optional<AdminClient> asRoot(@Nullable String named) {
    if (named == null) {
      return LocalServerLookup.find()
          .map(local -> server(null).withToken(read(Path.of(local.tokenFile()))));
    }
    if (namedAuthority().isPresent()
        || !AdminClient.withScheme(named, false).startsWith("https:")) {
      return Optional.empty();
    }
    return LocalServerLookup.find()
        .filter(LocalServerLookup::trustsOnlyItsCluster)
        .map(
            local ->
                AdminClient.at(named, read(Path.of(local.tokenFile())), local.authorityFile()));
  }

  /** The servers that the user named, separated by commas. */
  public List<AdminClient> connectAll() {
    return address == null
        ? List.of(client(null))
        : Stream.of(address.split(",")).map(this::client).toList();
  }

  private Optional<String> token(AdminClient server) {
    if (prefersTokenVariable()) {
      return Optional.of(pasted(tokenVariable()));
    }
    Path file = namedTokenFile().orElse(null);
    if (file == null) {
      return SavedTokens.ofUser().tokenFor(server);
    }
    String token = read(file);
    new LoginFile(file).requireNotForeign(server);
    return Optional.of(token);
  }

  /**
   * The token in the first line. Only a user's token, which has the prefix {@code sdt_}, is
   * checked: the one in a server's settings may be any text.
   */
  static String pasted(String text) {
    String token = Words.stripped(TextFile.firstLine(text));
    try {
      return token.contains("sdt_") ? TokenText.requireAlphabet(token) : token;
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads a token from a file that only its owner can read. */
  static String read(Path file) {
    try {
      return pasted(SecretFile.line(file));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.USAGE, "--token-file: " + e.getMessage(), e);
    }
  }
}
