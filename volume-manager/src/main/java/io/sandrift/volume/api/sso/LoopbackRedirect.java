package io.sandrift.volume.api.sso;

/**
 * The address at which a command waits for the browser (RFC 8252, 7.3). It says {@code localhost},
 * since Entra ID's portal takes no other host without TLS. The usual port is fixed, since many
 * providers compare it too.
 */
public final class LoopbackRedirect {
  public static final int DEFAULT_PORT = 8479;
  public static final String PATH = "/login";

  private LoopbackRedirect() {}

  public static String at(int port) {
    return "http://localhost:" + port + PATH;
  }

  /** Whether this is such an address, with any port. */
  public static boolean matches(String address) {
    return address.matches("http://localhost:[1-9][0-9]{0,4}" + PATH);
  }
}
