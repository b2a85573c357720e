package io.sandrift.server.monitoring.notify.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Puts TLS, or STARTTLS, before a plain server on loopback. Its certificate is for 127.0.0.1. */
final class TlsFront implements AutoCloseable {
  private static final char[] PASSWORD = "changeit".toCharArray();

  record Identity(SSLContext context, String pem) {
    static Identity make(Path directory) throws Exception {
      Path file = directory.resolve("keys.p12");
      List<String> command =
          new ArrayList<>(
              List.of(
                  Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                  "-keystore",
                  file.toString()));
      command.addAll(
          List.of(
              "-genkeypair -alias it -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass changeit"
                  .split(" ")));
      assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
      KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD);
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      String body = Base64.getMimeEncoder().encodeToString(store.getCertificate("it").getEncoded());
      return new Identity(
          context, "-----BEGIN CERTIFICATE-----\n" + body + "\n-----END CERTIFICATE-----\n");
    }
  }

  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));

  /** Serves one connection. */
  TlsFront(Identity identity, boolean startsPlain, int serverPort) throws IOException {
    inBackground(
        () -> {
          try (Socket client = listener.accept();
              Socket server = new Socket("127.0.0.1", serverPort)) {
            if (startsPlain) {
              skipLine(server);
              client.getOutputStream().write("220 front\r\n".getBytes(StandardCharsets.US_ASCII));
              for (String answer :
                  List.of("250-front\r\n250 STARTTLS\r\n", "220 Ready to start TLS\r\n")) {
                skipLine(client);
                client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
              }
            }
            Socket secure = identity.context.getSocketFactory().createSocket(client, null, true);
            inBackground(() -> server.getInputStream().transferTo(secure.getOutputStream()));
            return secure.getInputStream().transferTo(server.getOutputStream());
          }
        });
  }

  int port() {
    return listener.getLocalPort();
  }

  private static void skipLine(Socket socket) throws IOException {
    int next = 0;
    while (next != '\n' && next >= 0) {
      next = socket.getInputStream().read();
    }
  }

  private static void inBackground(Callable<Long> task) {
    Thread thread = new Thread(new FutureTask<>(task));
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
