package io.sandrift.server.monitoring.notify.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.http.HttpSenders;
import jakarta.mail.internet.MimeMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class MailTest {
  private static final String PASSWORD = "correct horse";
  private static final ChannelTransport COURIER =
      new ChannelTransport(
          new ServerId("one"),
          () -> "https://one:8480",
          Duration.ofMinutes(1),
          new HttpSenders(Duration.ofMinutes(1), Map.of()));
  private static TlsFront.Identity identity;

  private final GreenMail server = new GreenMail(loopback());

  private static ServerSetup loopback() {
    ServerSetup setup = new ServerSetup(0, "127.0.0.1", "smtp").dynamicPort();
    setup.setServerStartupTimeout(60_000);
    setup.setStartTlsEnabled(false);
    return setup;
  }

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    identity = TlsFront.Identity.make(directory);
  }

  @BeforeEach
  void start() {
    server.start();
    server.setUser("san@example.com", "san", PASSWORD);
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  private static void send(
      String place, Channel.Tls tls, String authority, String password, Alert alert)
      throws DeliveryException {
    Channel.Smtp smtp =
        Mail.smtp(
            place,
            tls,
            password.isEmpty() ? "" : "san",
            "san@example.com",
            List.of("ops@example.com"));
    Channel channel =
        new Channel(
            "ops",
            Instant.EPOCH,
            Channel.Kind.MAIL,
            "",
            "",
            authority,
            "Zürich",
            false,
            Channel.Format.JSON,
            0,
            smtp);
    COURIER.deliver(
        new Delivery(channel, new Message("m1", 0, List.of(alert), List.of(), false)), password);
  }

  private void sendWithTls(String host, Channel.Tls tls, String authority, String password)
      throws Exception {
    try (TlsFront front =
        new TlsFront(identity, tls == Channel.Tls.STARTTLS, server.getSmtp().getPort())) {
      send(host + ":" + front.port(), tls, authority, password, diskFailed());
    }
  }

  private static Alert diskFailed() {
    return Alert.since(Instant.EPOCH, AlertType.DISK_FAILED, "two", "the disk has failed");
  }

  @ParameterizedTest
  @EnumSource(
      value = Channel.Tls.class,
      names = {"STARTTLS", "IMPLICIT"})
  void aMailArrivesOverTlsAfterALogin(Channel.Tls tls) throws Exception {
    sendWithTls("127.0.0.1", tls, identity.pem(), PASSWORD);

    MimeMessage mail = server.getReceivedMessages()[0];
    assertThat(mail.getSubject()).isEqualTo("[Zürich] CRITICAL: DiskFailed (two)");
    assertThat(mail.getContent().toString()).contains("the disk has failed");
    assertThat(mail.getMessageID()).isEqualTo("<m1@example.com>");
  }

  @ParameterizedTest
  @EnumSource(
      value = Channel.Tls.class,
      names = {"STARTTLS", "IMPLICIT"})
  void anUnknownAuthorityIsRefused(Channel.Tls tls) {
    assertThatThrownBy(() -> sendWithTls("127.0.0.1", tls, "", PASSWORD))
        .hasMessageContainingAll("isn't trusted", "--ca-file");
  }

  @Test
  void aCertificateForAnotherNameIsRefused() throws Exception {
    assertThatThrownBy(
            () -> sendWithTls("localhost", Channel.Tls.STARTTLS, identity.pem(), PASSWORD))
        .hasMessageContaining("isn't trusted");
  }

  @Test
  void aServerWithoutStartTlsGetsNeitherPasswordNorMail() throws Exception {
    String place = "127.0.0.1:" + server.getSmtp().getPort();

    assertThatThrownBy(() -> send(place, Channel.Tls.STARTTLS, "", PASSWORD, diskFailed()))
        .hasMessageContaining("STARTTLS");
    assertThat(server.getReceivedMessages()).isEmpty();
  }

  @Test
  void aWrongPasswordIsNamedButNotShown() throws Exception {
    assertThatThrownBy(
            () -> sendWithTls("127.0.0.1", Channel.Tls.IMPLICIT, identity.pem(), "battery staple"))
        .hasMessageContaining("refuses user 'san': 535")
        .hasMessageNotContaining("battery");
  }

  @Test
  void aNameWithALineBreakAddsNoHeader() throws Exception {
    String name = "x\r\nBcc: other@example.com\r\n.\r\n";

    send(
        "127.0.0.1:" + server.getSmtp().getPort(),
        Channel.Tls.NONE,
        "",
        "",
        new Alert(name, "warning", name, name, List.of(), 0, 0));

    MimeMessage mail = server.getReceivedMessages()[0];
    assertThat(mail.getHeader("Bcc")).isNull();
    assertThat(mail.getSubject()).contains("\\nBcc:");
    assertThat(mail.getContent().toString()).contains("sent by server one");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ops", "a@b.c d@e.f", "a@b.c\r\nBcc: d@e.f"})
  void whatIsNoPlainAddressIsRefused(String address) {
    assertThatThrownBy(() -> Mail.smtp("mail", null, "", "san@example.com", List.of(address)))
        .hasMessageContaining("is no mail address");
  }

  @Test
  void anAddressMayHaveAName() {
    Channel.Smtp smtp =
        Mail.smtp("mail", null, "", "SAN <san@example.com>", List.of("Ops <ops@example.com>"));

    assertThat(smtp.from()).isEqualTo("SAN <san@example.com>");
    assertThat(smtp.to()).containsExactly("ops@example.com");
  }

  @Test
  void recipientsMayBePastedAsAList() {
    List<String> pasted = List.of("\"Doe, Ann\" <a@b.c>; d@e.f, g@h.i; ");
    assertThat(Mail.smtp("mail", null, "", "san@b.c", pasted).to())
        .containsExactly("a@b.c", "d@e.f", "g@h.i");
  }

  @ParameterizedTest
  @CsvSource({
    "smtp://mail, 587, STARTTLS",
    "SMTPS://mail/, 465, IMPLICIT",
    "smtps://mail:2465, 2465, IMPLICIT"
  })
  void aServerMayBeAUrl(String url, int port, Channel.Tls tls) {
    assertThat(Mail.smtp(url, null, "", "a@b.c", List.of("d@e.f")))
        .isEqualTo(new Channel.Smtp("mail", port, tls, "", "a@b.c", List.of("d@e.f")));
  }

  @Test
  void aMachineWithoutAFullNameGreetsWithItsAddress() throws Exception {
    send("127.0.0.1:" + server.getSmtp().getPort(), Channel.Tls.NONE, "", "", diskFailed());
    assertThat(server.getReceivedMessages()[0].getHeader("Received", ""))
        .containsPattern("HELO (\\[127.0.0.1]|[\\w-]+\\.[a-z])");
  }

  @Test
  void aPasswordIsNotSentWithoutTls() throws Exception {
    assertThatThrownBy(
            () ->
                Mail.smtp(
                    "mail", Channel.Tls.NONE, "san", "a@example.com", List.of("b@example.com")))
        .hasMessageContaining("without TLS");
  }
}
