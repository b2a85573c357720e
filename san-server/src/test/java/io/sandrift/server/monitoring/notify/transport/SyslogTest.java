package io.sandrift.server.monitoring.notify.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.audit.AuditJson;
import io.sandrift.server.monitoring.notify.policy.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syslog transport, against receivers on loopback that misbehave. */
@Timeout(60)
class SyslogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final byte[] FRAME = "2 hi".getBytes(StandardCharsets.US_ASCII);

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
  private final Syslog syslog = new Syslog("tcp://127.0.0.1:" + listener.getLocalPort());

  private interface Receiver {
    void serve(Socket socket) throws IOException;
  }

  SyslogTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    listener.close();
  }

  private void send(byte[] frames, Duration timeout) throws DeliveryException {
    syslog.send(frames, () -> new byte[0], "", new Syslog.Timing(timeout, SHORT, timeout));
  }

  private void receive(Receiver receiver) {
    new Thread(
            new FutureTask<>(
                () -> {
                  try (Socket socket = listener.accept()) {
                    receiver.serve(socket);
                  }
                  return true;
                }))
        .start();
  }

  @Test
  void aReceiverThatReadsToTheEndHasTheBatch() throws Exception {
    AtomicReference<byte[]> read = new AtomicReference<>();
    receive(socket -> read.set(socket.getInputStream().readAllBytes()));

    send(FRAME, TIMEOUT);

    assertThat(read.get()).isEqualTo(FRAME);
  }

  @Test
  void aReceiverThatClosesFirstHasNotConfirmed() throws Exception {
    CountDownLatch ended = new CountDownLatch(1);
    receive(
        socket -> {
          socket.shutdownOutput();
          socket.getInputStream().readAllBytes();
          ended.countDown();
        });

    assertThatThrownBy(() -> send(FRAME, TIMEOUT))
        .hasMessageContaining("closed the connection early");
    ended.await();
  }

  @Test
  void aProxyThatStopsTryingAfterAWhileHasNotConfirmed() {
    receive(
        socket -> {
          socket.setSoTimeout(600);
          socket.getInputStream().readAllBytes();
        });

    assertThatThrownBy(() -> syslog.send(FRAME, () -> new byte[0], "", Syslog.Timing.of(TIMEOUT)))
        .hasMessageContaining("closed the connection early");
  }

  @Test
  void aCloseLongAfterOursIsNoReplyToIt() {
    receive(
        socket -> {
          socket.getInputStream().readAllBytes();
          listener.setSoTimeout(10_000);
          listener.accept().close();
        });

    assertThatThrownBy(
            () ->
                syslog.send(FRAME, () -> new byte[0], "", new Syslog.Timing(TIMEOUT, SHORT, SHORT)))
        .hasMessageContaining("any proxy before it");
  }

  @Test
  void laterFramesUseTheOpenConnection() {
    AtomicReference<byte[]> read = new AtomicReference<>();
    receive(socket -> read.set(socket.getInputStream().readNBytes(2 * FRAME.length)));

    assertThatThrownBy(() -> syslog.send(FRAME, () -> FRAME, "", Syslog.Timing.of(TIMEOUT)))
        .isInstanceOf(DeliveryException.class);

    assertThat(read.get()).asString(StandardCharsets.US_ASCII).isEqualTo("2 hi2 hi");
  }

  @Test
  void aResetIsNoConfirmation() {
    receive(
        socket -> {
          socket.getInputStream().readAllBytes();
          socket.setSoLinger(true, 0);
        });

    assertThatThrownBy(() -> send(FRAME, TIMEOUT)).hasMessageContaining("reset");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 32 << 20})
  void aReceiverThatDoesNotReadTimesOut(int bytes) {
    assertThatThrownBy(() -> send(new byte[bytes], SHORT))
        .hasMessageContaining("doesn't answer in time");
  }

  @ParameterizedTest
  @CsvSource({"logs, tls://logs:6514", "tcp://logs, tcp://logs:514", "[::1]:99, tls://[::1]:99"})
  void anAddressMeansTlsUnlessItSaysOtherwise(String typed, String destination) {
    assertThat(new Syslog(typed).destination()).isEqualTo(destination);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "udp://logs", "logs:0", "logs:65536", "logs/path", "ann:secret@logs"})
  void otherAddressesAreRefused(String typed) {
    assertThatThrownBy(() -> new Syslog(typed)).hasMessageContaining("tls://HOST[:PORT]");
  }

  private static String frame(Channel.Format format, JsonNode entry) {
    Channel channel =
        new Channel(
            "siem", Instant.EPOCH, Channel.Kind.SYSLOG, "", "", "", "lab", false, format, 0, null);
    return new String(
        AuditMessages.syslog(channel, List.of(entry), new ServerId("a")),
        StandardCharsets.US_ASCII);
  }

  @Test
  void anEntryThatAReceiverWouldCutOffIsShortened() {
    JsonNode entry =
        AuditJson.parse("{\"body\":\"" + "x".repeat(AuditMessages.MAX_SYSLOG_ENTRY_BYTES) + "\"}");

    assertThat(frame(Channel.Format.JSON, entry))
        .hasSizeLessThan(2000)
        .endsWith("\"shortened\":true}\n");
  }

  @Test
  void aMessageIsOneLineOfAsciiWithOrWithoutItsLength() {
    JsonNode entry =
        AuditJson.parse(
            """
            {"sequence":7,"series":"logins","at":"2026-11-21T12:00:00.123456789Z","kind":"login","user":"ü\\n"}""");
    String message =
        """
        <108>1 2026-11-21T12:00:00.123456Z a sandrift - logins - \
        {"label":"lab","sender":"a","sequence":7,"series":"logins",\
        "at":"2026-11-21T12:00:00.123456789Z","kind":"login","user":"\\u00FC\\n"}
        """;

    assertThat(frame(Channel.Format.JSON, entry)).isEqualTo(message.length() + " " + message);
    assertThat(frame(Channel.Format.LINES, entry)).isEqualTo(message);
  }
}
