package io.sandrift.volume.cli;

import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sets up the command line's TLS connections to a server whose certificate comes from a private
 * certificate authority, and explains TLS failures.
 */
public final class AdminTls {

  private static final int PROBE_MILLIS = 2000;

  private AdminTls() {}

  static SSLSocketFactory trusting(String authorityFile) {
    return context(authorityFile).getSocketFactory();
  }

  /**
   * Trusts the authority in this file, and no other.
   *
   * @throws CommandFailure if the file can't be used
   */
  public static SSLContext context(String authorityFile) {
    try {
      return CertificateAuthorities.context(CertificateAuthorities.read(Path.of(authorityFile)));
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "--admin-ca " + authorityFile + " can't be used: " + e.getMessage(), e);
    }
  }

  /** Whether the address speaks TLS. Sends no secret. */
  static boolean isSpokenAt(URI server) {
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(server.getHost(), server.getPort()), PROBE_MILLIS);
      plain.setSoTimeout(PROBE_MILLIS);
      // A ClientHello that offers nothing: a TLS server answers it with an alert (RFC 8446, 6).
      plain.getOutputStream().write(new byte[] {0x16, 3, 1, 0, 4, 1, 0, 0, 0});
      return plain.getInputStream().read() == 0x15;
    } catch (IOException e) {
      return false;
    }
  }

  /** Describes a TLS failure for the user. */
  static String describe(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains("PKIX") || message.contains("trustAnchors")) {
      return "its certificate comes from an unknown authority; name that with --admin-ca FILE or"
          + " SANDRIFT_ADMIN_CA";
    }
    return message.contains("plaintext") || message.contains("Unsupported or unrecognized")
        ? "it speaks no TLS; write http:// before its address, if the token may be sent in plain text"
        : message;
  }
}
