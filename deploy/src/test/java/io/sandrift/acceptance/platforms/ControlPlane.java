package io.sandrift.acceptance.platforms;

import io.sandrift.acceptance.Tool;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * A real Kubernetes control plane on loopback, without nodes: etcd, the API server, and the
 * controllers that bind and delete claims.
 */
final class ControlPlane implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();

  /** The directory's name becomes the name of the context. */
  ControlPlane(Path directory) {
    this.directory = directory;
  }

  Path kubeconfig() {
    return directory.resolve("kubeconfig");
  }

  void start() throws Exception {
    Program.ETCD.require();
    Program.KUBERNETES.require();
    Program.KUBECTL.require();
    Program.OPENSSL.require();
    int port = Ports.next();
    writeCredentials(port);
    String etcd = "http://127.0.0.1:" + Ports.next();
    launch(
        """
        etcd --data-dir etcd --unsafe-no-fsync --listen-client-urls %1$s --advertise-client-urls %1$s
        --listen-peer-urls http://127.0.0.1:%2$d"""
            .formatted(etcd, Ports.next()));
    launch(
        """
        kube-apiserver --etcd-servers %s --secure-port %d --cert-dir tls --token-auth-file tokens
        --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none
        --service-cluster-ip-range 192.0.2.0/24 --service-account-issuer test
        --service-account-key-file key --service-account-signing-key-file key"""
            .formatted(etcd, port));
    Awaitility.await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> kubectl("get", "--raw", "/readyz"));
    launch(
        """
        kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0
        --controllers persistentvolume-binder,pv-protection,pvc-protection,namespace,garbagecollector""");
  }

  String kubectl(String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of("env", "HOME=" + directory, "KUBECONFIG=" + kubeconfig(), "kubectl"));
    command.addAll(List.of(arguments));
    return Tool.run(TIMEOUT, command.toArray(String[]::new)).expectSuccess().output();
  }

  void create(String objects) throws Exception {
    kubectl("create", "-f", Files.writeString(directory.resolve("new.yaml"), objects).toString());
  }

  @Override
  public void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }

  private void writeCredentials(int port) throws Exception {
    String token = UUID.randomUUID().toString();
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n");
    Tool.run(TIMEOUT, "openssl", "genrsa", "-out", directory + "/key", "2048").expectSuccess();
    Files.writeString(
        kubeconfig(),
        """
        current-context: %1$s
        contexts: [{name: %1$s, context: {cluster: %1$s, user: %1$s}}]
        users: [{name: %1$s, user: {token: "%2$s"}}]
        clusters: [{name: %1$s, cluster: {server: "https://127.0.0.1:%3$d", certificate-authority: tls/apiserver.crt}}]
        """
            .formatted(directory.getFileName(), token, port));
  }

  private void launch(String line) throws IOException {
    List<String> command = List.of(line.split("\\s+"));
    processes.add(
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(command.get(0) + ".log").toFile())
            .start());
  }
}
