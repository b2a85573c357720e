package io.sandrift.acceptance.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.sandrift.load.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * SeaweedFS on loopback, with one bucket, behind a proxy that can cut connections and answer 503.
 */
final class RunningS3 implements AutoCloseable {

  static final String BUCKET = "backups";
  static final String ACCESS_KEY = "tester";
  static final String SECRET_KEY = "only-for-this-test";

  private static final byte[] SLOW_DOWN =
      ("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: 36\r\n\r\n<Error><Code>SlowDown</Code></Error>")
          .getBytes(UTF_8);

  private final Process process;
  private final int port = Ports.next();
  private final ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Random random = new Random(1);
  private final AtomicInteger faults = new AtomicInteger();
  private final AtomicInteger lookups = new AtomicInteger();
  private volatile double faultShare;
  private volatile String cutRequest = "";

  RunningS3(Path directory) throws Exception {
    Path identities =
        Files.writeString(
            Files.createDirectories(directory).resolve("s3.json"),
            """
            {"identities": [{"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
              "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
            """
                .formatted(ACCESS_KEY, SECRET_KEY));
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=50",
                "-volume.minFreeSpace=100MiB",
                "-s3",
                "-s3.config=" + identities,
                "-s3.port.iceberg=0",
                "-s3.port=" + port,
                "-s3.port.grpc=" + Ports.next(),
                "-s3.localSocket=" + directory.resolve("s3.sock"),
                "-filer.localSocket=" + directory.resolve("filer.sock")));
    for (String part : List.of("master", "volume", "filer")) {
      command.addAll(
          List.of("-" + part + ".port=" + Ports.next(), "-" + part + ".port.grpc=" + Ports.next()));
    }
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("weed.log").toFile())
            .start();
    try {
      Client client =
          Client.s3()
              .region("us-east-1")
              .accessKey(ACCESS_KEY)
              .secretKey(SECRET_KEY)
              .baseUrlFactory((service, region) -> "http://127.0.0.1:" + port)
              .retryMaxAttempts(1)
              .build();
      // A new SeaweedFS takes one object at once, but holds back the next until it has run for
      // 15 s. That is longer than "backup target add" waits.
      for (String path : List.of(BUCKET, BUCKET + "/first", BUCKET + "/second")) {
        byte[] content = new byte[path.equals(BUCKET) ? 0 : 1];
        await()
            .atMost(Duration.ofSeconds(90))
            .ignoreExceptions()
            .until(
                () ->
                    client
                        .path(path)
                        .method(HttpMethod.PUT)
                        .requestBody(content)
                        .response()
                        .isOk());
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    inBackground(
        () -> {
          while (true) {
            connect(proxy.accept());
          }
        });
  }

  String endpoint() {
    return "http://127.0.0.1:" + proxy.getLocalPort();
  }

  /**
   * Fails that share of the reads from connections, in either direction; 1 makes the server seem
   * away.
   */
  void fail(double share) {
    faultShare = share;
  }

  /** Cuts the connection of each request that begins with this text; empty for none. */
  void cut(String request) {
    cutRequest = request;
  }

  int faults() {
    return faults.get();
  }

  /** The number of HEAD requests so far. */
  int lookups() {
    return lookups.get();
  }

  private void connect(Socket client) throws IOException {
    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
    inBackground(() -> forward(client, server, true));
    inBackground(() -> forward(server, client, false));
  }

  private void forward(Socket from, Socket to, boolean isRequest) throws IOException {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] buffer = new byte[256 << 10];
      for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
        if (isRequest && new String(buffer, 0, Math.min(length, 5), ISO_8859_1).equals("HEAD ")) {
          lookups.incrementAndGet();
        }
        String cut = cutRequest;
        if (!cut.isEmpty() && new String(buffer, 0, length, ISO_8859_1).startsWith(cut)) {
          return;
        }
        if (random.nextDouble() < faultShare) {
          if (faults.incrementAndGet() % 2 == 0 && isRequest) {
            from.getOutputStream().write(SLOW_DOWN);
          }
          return;
        }
        to.getOutputStream().write(buffer, 0, length);
      }
    }
  }

  private interface SocketWork {
    void run() throws IOException;
  }

  private static void inBackground(SocketWork work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException closed) {
                // The other direction, or the test, has ended the connection.
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() throws Exception {
    proxy.close();
    process.destroyForcibly().waitFor();
  }
}
