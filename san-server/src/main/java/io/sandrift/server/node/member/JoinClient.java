package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.JoinRefusedException;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.server.monitoring.clock.ClockComparison;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The client side of the join protocol: asks a cluster to admit this machine. It sends the token's
 * secret only to a server whose certificate authority has the token's fingerprint.
 */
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
    return Objects.requireNonNull(askAny(token, request).welcome());
  }

  /** Asks like {@link #join}, but changes nothing. */
  public static JoinMessages.Briefing inquire(JoinToken token, Machine joiner, boolean listens)
      throws IOException, GeneralSecurityException {
    JoinMessages.Inquiry inquiry = new JoinMessages.Inquiry(token.secret(), listens);
    return Objects.requireNonNull(
        askAny(token, new JoinMessages.Request("", joiner, "", "", "", inquiry)).briefing());
  }

  private static JoinMessages.Answer askAny(JoinToken token, JoinMessages.Request request)
      throws IOException, GeneralSecurityException {
    SSLContext tls = tls(new PinnedAuthority(token.fingerprint(), true));
    List<String> failures = new ArrayList<>();
    for (String address : token.addresses()) {
      try {
        JoinMessages.Answer answer = ask(tls, address, request, ANSWER_MILLIS);
        return switch (answer.outcome()) {
          case ADMITTED -> answer;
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

  /**
   * Compares this machine's clock with that of the first machine that tells its time. Certificates'
   * dates are ignored, since a wrong clock would refuse them; so no secret is sent.
   *
   * @return empty if the clocks agree, or nobody tells
   */
  public static Optional<ClockDifference> compareClocks(
      List<String> addresses, String fingerprint, Machine own) throws GeneralSecurityException {
    SSLContext tls = tls(new PinnedAuthority(fingerprint, false));
    for (String address : addresses) {
      try {
        Long theirs =
            ask(tls, address, new JoinMessages.Request("", own, "", "", ""), CONNECT_MILLIS)
                .millis();
        if (theirs != null) {
          return Optional.of(
                  new ClockDifference(
                      address, Duration.ofMillis(System.currentTimeMillis() - theirs)))
              .filter(its -> its.ahead().abs().compareTo(ClockComparison.TOLERANCE) >= 0);
        }
      } catch (IOException e) {
        // The next machine may answer.
      }
    }
    return Optional.empty();
  }

  /** How far this machine's clock is ahead of another's. */
  public record ClockDifference(String address, Duration ahead) {
    /**
     * Whether the difference is a day or more. Certificates are backdated, so a smaller one does no
     * harm.
     */
    public boolean breaksTls() {
      return ahead.abs().toDays() >= 1;
    }

    @Override
    public String toString() {
      return "this machine's clock is %s that of the machine at %s; set the wrong one, and run a time service (NTP)"
          .formatted(ClockComparison.difference(ahead.toMillis()), address);
    }
  }

  /** For a machine that can't reach ZooKeeper: names a clock difference that makes TLS fail. */
  public static Optional<String> clockObstacle(ClusterDirectory directory) {
    try {
      Optional<Machine> own = directory.state().map(MachineState::machine);
      if (own.isEmpty()) {
        return Optional.empty();
      }
      List<String> others =
          directory.seats().stream()
              .map(QuorumMember::address)
              .filter(address -> !address.equals(own.get().address()))
              .limit(3)
              .toList();
      return compareClocks(
              others, new MachineKeys(directory, InstantSource.system()).fingerprint(), own.get())
          .filter(ClockDifference::breaksTls)
          .map(difference -> "TLS to ZooKeeper fails, because " + difference);
    } catch (IOException | GeneralSecurityException | SetupException e) {
      return Optional.empty();
    }
  }

  private static SSLContext tls(PinnedAuthority authority) throws GeneralSecurityException {
    SSLContext tls = SSLContext.getInstance("TLSv1.3");
    tls.init(null, new TrustManager[] {authority}, null);
    return tls;
  }

  private static JoinMessages.Answer ask(
      SSLContext tls, String address, JoinMessages.Request request, int timeoutMillis)
      throws IOException {
    try (Socket socket = tls.getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address, Machine.JOIN_PORT), CONNECT_MILLIS);
      socket.setSoTimeout(timeoutMillis);
      JoinMessages.send(socket, request);
      return JoinMessages.receive(socket, JoinMessages.Answer.class);
    }
  }

  private record PinnedAuthority(String fingerprint, boolean checksDates)
      implements X509TrustManager {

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
        if (checksDates) {
          CertificateAuthorities.trusting(List.of(authority)).checkServerTrusted(chain, authType);
        } else {
          chain[0].verify(authority.getPublicKey());
        }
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
