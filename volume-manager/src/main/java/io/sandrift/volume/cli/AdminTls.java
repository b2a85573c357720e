package io.sandrift.volume.cli;

import io.sandrift.volume.files.TextFile;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** TLS to a server whose certificate comes from a private certificate authority. */
public final class AdminTls {

  private static final int PROBE_MILLIS = 2000;
  private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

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
    Path file = Path.of(authorityFile);
    try (InputStream stream = TextFile.isStandard(file) ? System.in : Files.newInputStream(file)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      int count = 0;
      for (Certificate certificate :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(withoutByteOrderMark(stream))) {
        store.setCertificateEntry("authority" + count++, certificate);
      }
      if (count == 0) {
        throw new CertificateException("there is no certificate in it; expected PEM");
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "--admin-ca " + authorityFile + " can't be used: " + cause(file, e), e);
    }
  }

  /** Not read as text: a certificate may be in DER, too. */
  private static InputStream withoutByteOrderMark(InputStream stream) throws IOException {
    InputStream buffered = new BufferedInputStream(stream);
    buffered.mark(BYTE_ORDER_MARK.length);
    if (!Arrays.equals(buffered.readNBytes(BYTE_ORDER_MARK.length), BYTE_ORDER_MARK)) {
      buffered.reset();
    }
    return buffered;
  }

  /** Names the file's encoding, if the encoding is why the file can't be parsed. */
  private static String cause(Path file, Exception failure) {
    try {
      if (!TextFile.isStandard(file)) {
        TextFile.read(file);
      }
      return String.valueOf(failure.getMessage());
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Whether the address speaks TLS. Checked after a plain HTTP request wasn't understood. */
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
  static String told(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains("PKIX") || message.contains("trustAnchors")) {
      return "its certificate comes from an unknown authority; name that with --admin-ca FILE or"
          + " SANDRIFT_ADMIN_CA";
    }
    return message.contains("plaintext") || message.contains("Unsupported or unrecognized")
        ? "it speaks no TLS; try http://"
        : message;
  }
}
