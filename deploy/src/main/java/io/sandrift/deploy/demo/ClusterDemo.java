package io.sandrift.deploy.demo;

import io.sandrift.server.node.setup.LocalZooKeeper;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.store.file.SimulatedSlowDisk;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** A demo of several servers: creates the volume and prints the instructions. */
final class ClusterDemo implements VolumeListener {

  private static final int REPLICAS = 2;
  private static final Duration REPLICAS_LIMIT = Duration.ofSeconds(30);
  private static final Duration DRAIN_LIMIT = Duration.ofMinutes(2);
  private static final Duration ANNOUNCEMENT_LIMIT = Duration.ofSeconds(5);

  /**
   * The options of the command.
   *
   * @param restartAfter the delay before a server that has exited is restarted
   */
  record Wishes(
      int servers,
      HostPort portal,
      HostPort admin,
      VolumeSpec volume,
      boolean isSkewed,
      boolean hasSlowDisk,
      Duration restartAfter) {}

  private final Wishes wishes;
  private final HostPort group;
  private final DemoCluster cluster;
  private final PrintWriter out;

  /** The volumes that have been printed. */
  private final Set<VolumeId> told = ConcurrentHashMap.newKeySet();

  private volatile @Nullable SkewedLoad clients;
  private volatile @Nullable SlowDiskShow show;
  private volatile boolean isReady;

  private ClusterDemo(Wishes wishes, HostPort group, DemoCluster cluster, PrintWriter out) {
    this.wishes = wishes;
    this.group = group;
    this.cluster = cluster;
    this.out = out;
  }

  /** Runs until the process ends. */
  static void run(String version, DemoDirectory directory, Wishes wishes, PrintWriter out)
      throws IOException, InterruptedException, SetupException {
    if (!wishes.admin().resolve().getAddress().isLoopbackAddress()) {
      throw new IOException(
          "--admin "
              + wishes.admin()
              + " can be reached from other machines, and a demo asks for no token; use 127.0.0.1");
    }
    HostPort group = Ports.group(wishes.portal());
    Path marker = SlowDiskShow.marker(directory);
    Files.deleteIfExists(marker);
    try (AdminForwarder forwarder = new AdminForwarder(Ports.listen(wishes.admin(), "--admin"))) {
      DemoCluster cluster =
          new DemoCluster(
              directory,
              LocalZooKeeper.start(directory.withZooKeeper()),
              wishes.isSkewed() ? SkewedLoad.SERVER_FLAGS : List.of(),
              wishes.hasSlowDisk()
                  ? List.of("-D" + SimulatedSlowDisk.PROPERTY + "=" + marker)
                  : List.of());
      ClusterDemo demo = new ClusterDemo(wishes, group, cluster, out);
      Runtime.getRuntime().addShutdownHook(new Thread(demo::stop, "stop"));
      cluster.start(wishes.servers(), group, wishes.portal(), wishes.admin(), demo::tell);
      forwarder.start(cluster::admins);
      HostPort admin = wishes.admin().withPort(forwarder.port());
      if (demo.addDisks(directory) && !cluster.catalog().list().isEmpty()) {
        demo.awaitDrains(new AdminRequests(admin));
      }
      demo.prepare(new AdminRequests(admin));
      demo.greet(version, directory, admin);
      demo.tellOfGain();
      cluster.revive(wishes.restartAfter(), demo::tell);
      if (wishes.hasSlowDisk()) {
        try {
          demo.showSlowDisk(marker, new AdminRequests(admin));
        } catch (IOException e) {
          Optional.ofNullable(demo.show).ifPresent(SlowDiskShow::close);
          demo.tell("The servers go on, but without hosts and a slow disk: " + e.getMessage());
        }
      }
      new CountDownLatch(1).await();
    }
  }

  /**
   * Only at a server's first start, so that a disk which the user has taken away stays away.
   * Returns whether it added any.
   */
  private boolean addDisks(DemoDirectory directory) throws IOException {
    boolean hasAdded = false;
    List<HostPort> admins = cluster.admins();
    for (int number = 1; number <= admins.size(); number++) {
      Path root = DemoDirectory.disksOf(directory.path(), number);
      if (Files.notExists(root)) {
        new AdminRequests(admins.get(number - 1))
            .useDisks(
                DemoDirectory.idOf(number),
                List.of(
                    Files.createDirectories(root.resolve("d1")),
                    Files.createDirectories(root.resolve("d2"))));
        hasAdded = true;
      }
    }
    return hasAdded;
  }

  /** An older demo's data move to the new disks, and the user is about to kill servers. */
  private void awaitDrains(AdminRequests admin) throws IOException, InterruptedException {
    tell("Waiting for the data to move to new disks.");
    if (!Patience.within(DRAIN_LIMIT, admin::hasEndedDrains)
        || !Patience.within(REPLICAS_LIMIT, cluster::isSettled)) {
      tell("That hasn't ended. Look at 'sandrift cluster status' before you kill a server.");
    }
  }

  private void prepare(AdminRequests admin) throws IOException, InterruptedException {
    VolumeName name = wishes.volume().name();
    if (cluster.catalog().find(name).isEmpty()) {
      // Placement goes by announced space, and would slight the server whose disks came last.
      for (HostPort server : cluster.admins()) {
        Patience.within(
            ANNOUNCEMENT_LIMIT,
            () -> new AdminRequests(server).knowsEqualCapacities(cluster.admins().size()));
      }
      for (HostPort server : cluster.admins()) {
        new AdminRequests(server).create(wishes.volume(), REPLICAS);
      }
    }
    if (isReplicated()) {
      Patience.within(REPLICAS_LIMIT, () -> cluster.isRedundant(name));
    }
    if (wishes.isSkewed()) {
      // Send all clients to the first server, and then let the adaptive policy spread them.
      admin.setPolicy(
          "{\"policy\":\"intake\",\"parameters\":{\"choice\":\"identifier\",\"threshold\":\"10\"}}");
      SkewedLoad load = SkewedLoad.open(Banner.url(group.toString(), name));
      clients = load;
      load.start();
      admin.setPolicy("{\"policy\":\"adaptive\"}");
    }
  }

  private void showSlowDisk(Path marker, AdminRequests admin)
      throws IOException, InterruptedException {
    VolumeName name = SlowDiskShow.VOLUME.name();
    for (HostPort server : cluster.admins()) {
      new AdminRequests(server).create(SlowDiskShow.VOLUME, REPLICAS);
    }
    Patience.within(REPLICAS_LIMIT, () -> cluster.isRedundant(name));
    SlowDiskShow started = new SlowDiskShow(marker, admin, this::tell);
    show = started;
    started.start(Banner.url(group.toString(), name));
  }

  private void tellOfGain() {
    SkewedLoad load = clients;
    if (load != null) {
      load.report(this::tell);
    }
  }

  private boolean isReplicated() {
    return cluster
        .catalog()
        .find(wishes.volume().name())
        .filter(volume -> volume.live().replicas() > 1)
        .isPresent();
  }

  private void greet(String version, DemoDirectory directory, HostPort admin) throws IOException {
    List<String> lines = new ArrayList<>(List.of(Banner.headline(version, wishes.servers())));
    for (DemoServer server : cluster.servers()) {
      lines.add(cluster.line(server));
    }
    lines.add(
        Banner.line(
            "group",
            "portal " + group + ", admin API http://" + admin + "/v1 (whichever server is lost)"));
    lines.add(Banner.line("ZooKeeper", cluster.zookeeperAddress() + " (in this process)"));
    lines.add(Banner.line("dashboard", "http://" + admin + "/"));
    lines.add(Banner.line("data", directory.path()));
    for (Volume volume : cluster.catalog().list()) {
      told.add(volume.id());
      lines.add(line(volume));
    }
    lines.addAll(invitation(directory, admin));
    cluster.catalog().watch(this);
    isReady = true;
    tell(String.join("\n", lines));
  }

  private List<String> invitation(DemoDirectory directory, HostPort admin) {
    VolumeName name = wishes.volume().name();
    String at =
        admin.equals(ServerSettings.ADMIN_ADDRESS.defaultValue()) ? "" : " --admin " + admin;
    List<String> lines = new ArrayList<>(List.of(""));
    if (!isReplicated()) {
      lines.add("Volume " + name + " has one copy. Give it a second before you kill a server:");
      lines.add("  sandrift volume replicas " + name + " " + REPLICAS + at);
    } else if (!cluster.isRedundant(name)) {
      lines.add("Volume " + name + " is still being copied. Wait before you kill a server:");
      lines.add("  sandrift volume show " + name + at);
    }
    lines.add(
        "Try it: use the volume, kill any server, and watch. It is started again after "
            + wishes.restartAfter().toSeconds()
            + " s.");
    lines.add("  kill -9 " + cluster.servers().get(0).process().pid());
    lines.add("  sandrift cluster status" + at);
    String disk = DemoDirectory.disksOf(directory.path(), 1).resolve("d2").toString();
    String away = directory.path().resolve("unplugged").toString();
    lines.add("Or take a disk away, look, and bring it back:");
    lines.add("  mv " + ShellCommand.of(List.of(disk, away)));
    lines.add("  sandrift disk list" + at);
    lines.add("  mv " + ShellCommand.of(List.of(away, disk)));
    lines.addAll(howToAddAServer(at));
    return lines;
  }

  private List<String> howToAddAServer(String adminOption) {
    int number = wishes.servers() + 1;
    List<String> flags =
        cluster.flags(number, group, wishes.portal().withPort(0), wishes.admin().withPort(0));
    return List.of(
        "",
        "To add a server and give it data, run each of these in another terminal:",
        "  sandrift server " + ShellCommand.of(flags),
        "  sandrift repartition run --add " + DemoDirectory.idOf(number) + adminOption);
  }

  private String line(Volume volume) {
    return Banner.line(
        "volume",
        volume.name()
            + " ("
            + new ByteSize(volume.sizeBytes())
            + ")  "
            + Banner.url(group.toString(), volume.name()));
  }

  @Override
  public void added(Volume volume) {
    if (told.add(volume.id())) {
      tell(line(volume));
    }
  }

  @Override
  public void changed(Volume before, Volume now) {}

  @Override
  public void removed(Volume volume) {
    told.remove(volume.id());
  }

  private void tell(String lines) {
    out.println(lines);
    out.flush();
  }

  /** Runs as the JVM's shutdown hook. A demo that was ready exits with 0, even after a signal. */
  private void stop() {
    SkewedLoad load = clients;
    if (load != null) {
      load.close();
    }
    Optional.ofNullable(show).ifPresent(SlowDiskShow::close);
    cluster.close();
    if (isReady) {
      Runtime.getRuntime().halt(ExitCode.OK);
    }
  }
}
