package io.sandrift.deploy.csi;

import io.sandrift.deploy.csi.node.NodeService;
import io.sandrift.deploy.csi.node.Registration;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import io.sandrift.deploy.csi.wire.IdentityService;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.linux.OpenIscsi;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cli.StopSignal;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sandrift csi node}: runs the node plugin of the CSI driver. */
@Command(
    name = "node",
    description =
        "Log this machine in to volumes, and mount them for kubelet. Needs root and the machine's open-iscsi.",
    footer =
        "  sandrift csi node --node worker-1 --socket /var/lib/kubelet/plugins/csi.sandrift.io/csi.sock --register /var/lib/kubelet/plugins_registry")
final class NodeCommand implements Runnable {

  private static final Duration FENCE_CHECK = Duration.ofSeconds(10);

  private final String version;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private DriverOptions driver = new DriverOptions();

  @Option(
      names = "--node",
      required = true,
      paramLabel = "NAME",
      description = "The node's name in Kubernetes.")
  private String node = "";

  @Option(
      names = "--register",
      paramLabel = "DIR",
      description = "Kubelet's directory for registering plugins.")
  private @Nullable Path registry;

  NodeCommand(String version) {
    this.version = version;
  }

  @Override
  public void run() {
    Host host = new LinuxSystem();
    OpenIscsi disks = new OpenIscsi(host);
    NodeService service =
        new NodeService(
            node, host, disks, String.valueOf(driver.socket().getParent()), driver.chapKey());
    try (StopSignal stop = new StopSignal(DriverOptions.STOP_TIMEOUT);
        GrpcEndpoint endpoint = new GrpcEndpoint();
        GrpcEndpoint registration = Registration.of(driver.socket());
        Worker worker = new Worker("csi-fences")) {
      IdentityService.serve(endpoint, version);
      service.serve(endpoint);
      DriverOptions.listen(endpoint, driver.socket());
      if (registry != null) {
        DriverOptions.listen(registration, registry.resolve(IdentityService.DRIVER + "-reg.sock"));
      }
      worker.execute(disks::repairOldRecords);
      worker.every(Duration.ZERO, FENCE_CHECK, () -> service.cutOffFenced(endpoint));
      driver.announce(spec.commandLine().getOut(), "node");
      stop.await();
    }
  }
}
