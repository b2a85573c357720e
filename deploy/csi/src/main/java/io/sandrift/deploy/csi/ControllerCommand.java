package io.sandrift.deploy.csi;

import io.sandrift.deploy.csi.controller.AttachmentCalls;
import io.sandrift.deploy.csi.controller.ClusterApiClient;
import io.sandrift.deploy.csi.controller.ControllerService;
import io.sandrift.deploy.csi.failover.KubernetesClient;
import io.sandrift.deploy.csi.failover.PodFailover;
import io.sandrift.deploy.csi.wire.CsiNames;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.AdminTls;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.StopSignal;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sandrift csi controller}: runs the controller plugin of the CSI driver. */
@Command(
    name = "controller",
    description =
        "Create, attach, snapshot and delete volumes for Kubernetes. --admin takes several addresses, separated by commas.",
    footer =
        "  sandrift csi controller --admin https://192.0.2.11:8480,https://192.0.2.12:8480 --token-file token --failover")
final class ControllerCommand implements Runnable {

  private final String version;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private DriverOptions driver = new DriverOptions();
  @Mixin private AdminOption admin = new AdminOption();

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      defaultValue = "k8s-",
      description =
          "Begins the names of new volumes; that of the token's user (default: ${DEFAULT-VALUE}).")
  private String prefix = "";

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description =
          "Refuse servers of any other cluster (default: the cluster of the first that answers).")
  private String clusterId = "";

  @Option(names = "--failover", description = "Take pods that have opted in off lost nodes.")
  private boolean hasFailover;

  @Option(
      names = "--kubernetes",
      paramLabel = "URL",
      description = "Kubernetes' API, for --failover (default: the address that a pod is given).")
  private @Nullable URI kubernetes;

  @Option(
      names = "--service-account",
      paramLabel = "DIR",
      defaultValue = "/var/run/secrets/kubernetes.io/serviceaccount",
      description = "Directory with token and ca.crt for that API (default: the pod's).")
  private Path serviceAccount = Path.of("");

  ControllerCommand(String version) {
    this.version = version;
  }

  @Override
  public void run() {
    if (prefix.length() > 24 || !CsiNames.isValid(prefix + "x")) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--prefix is at most 24 lower-case letters, digits and hyphens, such as k8s-");
    }
    ClusterApiClient cluster = new ClusterApiClient(admin.connectAll(), clusterId, prefix);
    AttachmentCalls attachments = new AttachmentCalls(cluster, driver.chapKey());
    try (StopSignal stop = new StopSignal(DriverOptions.STOP_TIMEOUT);
        GrpcEndpoint endpoint = new GrpcEndpoint();
        Worker worker = new Worker("csi-failover")) {
      IdentityService.serve(endpoint, version);
      ControllerService.serve(endpoint, cluster, attachments, prefix);
      if (hasFailover) {
        KubernetesClient api =
            new KubernetesClient(
                kubernetes == null ? KubernetesClient.address(System.getenv()) : kubernetes,
                serviceAccount.resolve("token"),
                AdminTls.context(serviceAccount.resolve("ca.crt").toString()));
        worker.every(
            PodFailover.CHECK_INTERVAL,
            new PodFailover(api, attachments, System::nanoTime)::checkNodes);
      }
      DriverOptions.listen(endpoint, driver.socket());
      driver.announce(spec.commandLine().getOut(), "controller");
      stop.await();
    }
  }
}
