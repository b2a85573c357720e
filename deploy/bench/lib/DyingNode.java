import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.csi.node.NodeService;
import io.sandrift.deploy.linux.OpenIscsi;
import io.sandrift.deploy.csi.wire.ChapKey;
import io.sandrift.deploy.csi.wire.GrpcEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The CSI node for {@code kernel-initiator}, with a fault: a call ends after each command that runs for the
 * first time. The node keeps nothing in memory, so that is what a kill at each step leaves behind.
 */
final class DyingNode implements Host {

  private final Host host = new LinuxSystem();
  private final Set<List<String>> known = ConcurrentHashMap.newKeySet();

  /** Takes the socket, and the file of the CHAP key. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path socket = Path.of(arguments[0]);
    ChapKey key = new ChapKey(Files.readString(Path.of(arguments[1])).strip());
    Host host = new DyingNode();
    NodeService node =
        new NodeService(
            "guest", host, new OpenIscsi(host), socket.getParent().toString(), Optional.of(key));
    GrpcEndpoint endpoint = new GrpcEndpoint();
    node.serve(endpoint);
    endpoint.listen(socket);
    while (true) {
      try {
        node.cutOffFenced(endpoint);
      } catch (IllegalStateException death) {
        continue;
      }
      Thread.sleep(5000);
    }
  }

  @Override
  public Result run(Duration limit, List<String> command) {
    return unlessFirst(command, host.run(limit, command));
  }

  @Override
  public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
    return unlessFirst(command, host.runInNamespacesOf(daemon, limit, command));
  }

  @Override
  public Optional<String> read(String path) {
    return host.read(path);
  }

  @Override
  public List<String> list(String directory) {
    return host.list(directory);
  }

  private Result unlessFirst(List<String> command, Result result) {
    if (known.add(command)) {
      System.out.println("Died after " + command.get(0));
      throw new IllegalStateException("the driver dies");
    }
    return result;
  }
}
