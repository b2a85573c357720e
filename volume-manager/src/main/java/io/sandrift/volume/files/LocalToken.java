package io.sandrift.volume.files;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The file with the admin token of a server whose API is on loopback. It lets the server's own user
 * and root run commands without an option: the server names the file when it asks for a token.
 *
 * <p>Any local user can listen on a loopback port, and name any file. So the file says at which
 * address its token is valid, and the token ends with the server's process. A program that takes
 * over the port of a stopped server gets only a token that is no longer valid.
 */
public record LocalToken(Path file) {

  /** In a request: the caller may be able to read the file. In a 401 response: the file's path. */
  public static final String HEADER = "Sandrift-Local-Token";

  private static final String NAME = "local-admin-token";
  private static final int MAX_BYTES = 1024;

  public static LocalToken in(Path dataDirectory) {
    return new LocalToken(dataDirectory.toAbsolutePath().normalize().resolve(NAME));
  }

  /** The value of {@link #HEADER} in a response. */
  public String header() {
    return URLEncoder.encode(file.toString(), StandardCharsets.UTF_8);
  }

  /** Call this only once the server listens at the address. */
  public void write(String token, InetSocketAddress address) throws IOException {
    DurableFiles.replacePrivate(
        file, (token + "\n" + remark(address) + "\n").getBytes(StandardCharsets.UTF_8), null);
  }

  /**
   * Reads the token in the file that a response has named.
   *
   * @return empty if this user can't read the file, or it has no token for that address
   */
  public static Optional<String> read(String header, InetSocketAddress address) {
    if (address.isUnresolved() || !address.getAddress().isLoopbackAddress()) {
      return Optional.empty();
    }
    try {
      Path file = Path.of(URLDecoder.decode(header, StandardCharsets.UTF_8));
      if (!file.endsWith(NAME) || !Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
        return Optional.empty();
      }
      List<String> lines = Files.readAllLines(file);
      return lines.size() == 2 && lines.get(1).equals(remark(address))
          ? Optional.of(lines.get(0))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String remark(InetSocketAddress address) {
    return "# Valid at %s port %s, until the server stops."
        .formatted(address.getAddress().getHostAddress(), address.getPort());
  }
}
