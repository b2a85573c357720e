package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.Program;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.QuorumMember;
import io.sandrift.load.ensemble.roster.Roster;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.PemFiles;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.BindException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real certificates, at a real join port on loopback. */
@Timeout(300)
class MachineKeysTest {

  private static final Duration LIFETIME = Duration.ofDays(365);

  @TempDir static Path template;

  private static final String ADDRESS =
      "127.35.%d.%d"
          .formatted(
              ProcessHandle.current().pid() / 250 % 250, ProcessHandle.current().pid() % 250 + 1);
  private static final MachineState STATE =
      new MachineState(
          MachineState.Stage.MEMBER,
          new Machine(1, "1st", ADDRESS, "", false, "", false),
          "/data",
          new MachineState.Cluster("id", "", LIFETIME.toMillis()));

  private static final QuorumConfiguration LIST =
      new QuorumConfiguration(7, List.of(new QuorumMember(2, "192.0.2.12", true)));

  private final List<JoinMessages.Request> heard = new CopyOnWriteArrayList<>();
  private final List<QuorumConfiguration> told = new CopyOnWriteArrayList<>();
  private Instant now = Instant.now();
  private ClusterDirectory directory;
  private MachineKeys keys;

  @BeforeAll
  static void makeKeysOnce() throws Exception {
    MachineKeys keys = new MachineKeys(new ClusterDirectory(template), InstantSource.system());
    keys.install(new MachineKeys.Shared(keys.newAuthority(STATE.names()), "password", ""));
    keys.renewIfDue(STATE);
  }

  @BeforeEach
  void copyKeys(@TempDir Path path) throws Exception {
    directory = new ClusterDirectory(path);
    keys = new MachineKeys(directory, () -> now);
    try (Stream<Path> files = Files.list(template)) {
      for (Path file : files.toList()) {
        Files.copy(file, path.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "app,true",
    "app.example.com,true",
    "192.0.2.11,true",
    "2001:db8::1,true",
    "bank.app,false",
    "www.example.com,false",
    "192.0.2.1,false",
    "2001:db8::2,false"
  })
  @Tag("long")
  void opensslTrustsTheAuthorityOnlyForTheClustersNames(String name, boolean isTrusted)
      throws Exception {
    keys.constrainAuthorityTo(List.of("app", "app.example.com", "192.0.2.11", "2001:db8::1"));
    directory.write(
        directory.certificate(),
        PemFiles.text(
            Certificates.issue(
                PemFiles.pair(directory.authority(), directory.authority()),
                "app",
                List.of(name),
                now,
                LIFETIME)));
    String chain = directory.certificate().toString();

    Program.OPENSSL.require();
    Process openssl =
        new ProcessBuilder(
                "openssl",
                "verify",
                "-x509_strict",
                "-CAfile",
                directory.trusted().toString(),
                "-untrusted",
                chain,
                chain)
            .redirectErrorStream(true)
            .start();

    assertThat(openssl.getInputStream())
        .asString(StandardCharsets.UTF_8)
        .contains(isTrusted ? ": OK" : "subtree violation");
  }

  @Test
  void aCertificateIsRenewedOnceForANewAddress() throws Exception {
    MachineState moved =
        STATE.with(new MachineState.Networks(List.of(), "2001:db8:0:0:0:0:0:1", List.of()));

    assertThat(List.of(keys.renewIfDue(moved), keys.renewIfDue(moved)))
        .containsExactly(true, false);
  }

  @Test
  void machinesTrustANameThatTheirFileDoesNotListYet() throws Exception {
    keys.constrainAuthorityTo(List.of("another"));

    CertificateAuthorities.trusting(CertificateAuthorities.read(directory.trusted()))
        .checkClientTrusted(
            CertificateAuthorities.read(directory.certificate()).toArray(X509Certificate[]::new),
            "EC");
  }

  @Test
  void onlyTheOwnerCanReadAnyFile() throws Exception {
    try (Stream<Path> files = Files.list(template)) {
      for (Path file : files.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .isEqualTo("rw-------");
      }
    }
  }

  @Test
  void aCertificateIsRenewedAfterTwoThirdsOfItsLifetime() throws Exception {
    now = now.plus(Duration.ofDays(243));
    assertThat(keys.renewIfDue(STATE)).isFalse();

    now = now.plus(Duration.ofDays(1));
    assertThat(keys.renewIfDue(STATE)).isTrue();
    assertThat(keys.certificateEnd())
        .isBetween(now.plus(LIFETIME).minusSeconds(1), now.plus(LIFETIME));
  }

  @Test
  void aRunningListenerUsesAReplacedCertificate() throws Exception {
    try (JoinListener listener = listen()) {
      keys.install(new MachineKeys.Shared(keys.newAuthority(STATE.names()), "password", ""));
      keys.renewIfDue(STATE);

      assertThatThrownBy(() -> join(keys.fingerprint())).hasMessage("heard");
    }
  }

  @Test
  void aKeyThatDoesNotFitLeavesTheOldCertificateInUse() throws Exception {
    try (JoinListener listener = listen()) {
      directory.write(
          directory.certificate(),
          certificatesIn(directory.certificate())
              + Files.readString(directory.authority())
                  .replaceAll("(?s).*(-----BEGIN PRIVATE)", "$1"));

      assertThatThrownBy(() -> join(keys.fingerprint())).hasMessage("heard");
    }
  }

  @Test
  void theSecretIsNotSentToAnotherCluster() throws Exception {
    try (JoinListener listener = listen()) {
      assertThatThrownBy(() -> join("00".repeat(32))).hasMessageContaining("another cluster");
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void theLeaderTellsAnAbsentMemberItsList() throws Exception {
    try (JoinListener listener = listen();
        AbsentMemberNotifier absent = new AbsentMemberNotifier(tlsOf(directory))) {
      absent.notifyAbsent(
          new EnsembleState(Roster.of(STATE.machine()), LIST.seats(), LIST.version(), Map.of()));

      await().atMost(Duration.ofMinutes(1)).until(() -> told.contains(LIST));
    }
  }

  @Test
  void aListFromACallerWithoutACertificateIsIgnored() throws Exception {
    SSLContext anonymous = SSLContext.getInstance("TLSv1.3");
    anonymous.init(
        null,
        new TrustManager[] {
          CertificateAuthorities.trusting(CertificateAuthorities.read(directory.trusted()))
        },
        null);
    try (JoinListener listener = listen();
        Socket socket = anonymous.getSocketFactory().createSocket(ADDRESS, Machine.JOIN_PORT)) {
      JoinMessages.send(socket, LIST);

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
      assertThat(told).isEmpty();
    }
  }

  @Test
  void aConnectionBeyondTheLimitIsClosed() throws Exception {
    List<Socket> silent = new ArrayList<>();
    try (JoinListener listener = listen()) {
      while (silent.size() <= JoinListener.MAX_CONNECTIONS) {
        silent.add(new Socket(ADDRESS, Machine.JOIN_PORT));
      }
      Socket last = silent.get(JoinListener.MAX_CONNECTIONS);
      last.setSoTimeout(30_000);

      assertThat(last.getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void aClockThatBreaksTlsIsNamedAndNoSecretIsSent() throws Exception {
    now = now.minus(Duration.ofDays(400));
    keys.renewIfDue(STATE);

    try (JoinListener listener = listen()) {
      assertThatThrownBy(() -> join(keys.fingerprint())).hasMessageContaining("isn't valid");
      JoinClient.ClockDifference difference =
          JoinClient.compareClocks(List.of(ADDRESS), keys.fingerprint(), STATE.machine())
              .orElseThrow();

      assertThat(difference.breaksTls()).isTrue();
      assertThat(difference.toString()).contains("400 days ahead of");
      assertThat(heard).extracting(JoinMessages.Request::secret).containsExactly("");
    }
  }

  private static String certificatesIn(Path file) throws IOException {
    return Files.readString(file).replaceAll("(?s)-----BEGIN PRIVATE.*", "");
  }

  private static SSLContext tlsOf(ClusterDirectory directory) throws Exception {
    return PemFiles.mutualContext(directory.certificate(), directory.trusted());
  }

  private JoinListener listen() throws Exception {
    JoinListener listener =
        await()
            .ignoreException(BindException.class)
            .until(
                () ->
                    new JoinListener(
                        ADDRESS,
                        tlsOf(directory),
                        request -> {
                          heard.add(request);
                          return new JoinMessages.Answer(
                              JoinMessages.Outcome.CONFLICT, "heard", null, now.toEpochMilli());
                        },
                        told::add),
                Objects::nonNull);
    listener.start();
    return listener;
  }

  private static void join(String fingerprint) throws Exception {
    JoinClient.join(
        new JoinToken(List.of(ADDRESS), fingerprint, "secret"),
        new JoinMessages.Request("secret", STATE.machine(), "", "", ""));
  }
}
