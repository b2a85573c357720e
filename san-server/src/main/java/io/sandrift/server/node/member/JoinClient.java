package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.JoinRefusedException;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.PemFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Asks a cluster to admit this machine. The secret is sent only to the token's authority. */
public final class JoinClient {

  private static final int CONNECT_MILLIS = 5_000;
  private static final int ANSWER_MILLIS = 60_000;

  private JoinClient() {}

  /**
   * Tries each of the token's addresses once.
   *
   * @throws JoinRefusedException if the cluster refuses
   * @throws IOException if no machine gives an answer; says why, for each
   */
  public static JoinMessages.Welcome join(JoinToken token, JoinMessages.Request request)
      throws IOException, GeneralSecurityException {
    SSLContext tls = SSLContext.getInstance("TLSv1.3");
    tls.init(null, new TrustManager[] {new PinnedAuthority(token.fingerprint())}, null);
    List<String> failures = new ArrayList<>();
    for (String address : token.addresses()) {
      try (Socket socket = tls.getSocketFactory().createSocket()) {
        socket.connect(new InetSocketAddress(address, Machine.JOIN_PORT), CONNECT_MILLIS);
        socket.setSoTimeout(ANSWER_MILLIS);
        JoinMessages.send(socket, request);
        JoinMessages.Answer answer = JoinMessages.receive(socket, JoinMessages.Answer.class);
        return switch (answer.outcome()) {
          case ADMITTED -> Objects.requireNonNull(answer.welcome());
          case BAD_TOKEN -> throw new JoinRefusedException(true, answer.reason());
          case CONFLICT -> throw new JoinRefusedException(false, answer.reason());
          case UNAVAILABLE -> throw new IOException(answer.reason());
        };
      } catch (IOException e) {
        failures.add(
            Machine.at(address, Machine.JOIN_PORT)
                + ": "
                + Objects.requireNonNullElse(e.getMessage(), "it hung up"));
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  private record PinnedAuthority(String fingerprint) implements X509TrustManager {

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      X509Certificate authority = chain[chain.length - 1];
      if (!Secrets.sha256(authority.getEncoded()).equals(fingerprint)) {
        throw new CertificateException(
            "the token is of another cluster, or older than this one's keys");
      }
      try {
        // Anybody can show the authority's certificate; it must also have signed the first one.
        PemFiles.trusting(List.of(authority)).checkServerTrusted(chain, authType);
      } catch (IOException | GeneralSecurityException e) {
        throw new CertificateException(
            "its certificate isn't valid; check both machines' clocks (" + e.getMessage() + ")", e);
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("a joiner has no clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
