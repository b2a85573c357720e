package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.roster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This machine's identity, addresses and setup progress in its cluster, as {@code cluster init} or
 * {@code cluster join} saves them in {@code cluster.dir}.
 *
 * @param dataDir the absolute path of its server's data directory
 */
public record MachineState(
    Stage stage, Machine machine, String dataDir, Cluster cluster, Networks networks) {
  /** Older versions stored no networks. */
  public MachineState {
    networks = Objects.requireNonNullElse(networks, Networks.NONE);
  }

  public MachineState(Stage stage, Machine machine, String dataDir, Cluster cluster) {
    this(stage, machine, dataDir, cluster, Networks.NONE);
  }

  /**
   * This machine's addresses for traffic other than ZooKeeper's.
   *
   * @param hosts the portals' IP addresses; empty for the machine's address
   * @param admin the admin API's IP address; empty for the machine's address
   * @param names further host names and addresses for its certificate
   * @param copies the IP address for other servers; empty for the machine's address
   */
  public record Networks(List<String> hosts, String admin, List<String> names, String copies) {
    public static final Networks NONE = new Networks(List.of(), "", List.of());

    /** Older versions stored no address for replication. */
    public Networks {
      copies = Objects.requireNonNullElse(copies, "");
    }

    public Networks(List<String> hosts, String admin, List<String> names) {
      this(hosts, admin, names, "");
    }
  }

  /** How far the machine's setup has come. Repeating a command continues from here. */
  public enum Stage {
    /** The first member's files are being written. Nothing may run. */
    PREPARING,
    /** The first member may start, even with no data. */
    FOUNDING,
    /** A joiner's files are being written. Nothing may run. */
    JOINING,
    MEMBER,
    /** The keys are erased. Nothing may run. */
    REMOVED
  }

  /**
   * What all machines have in common.
   *
   * @param id stays when the ensemble or the keys are replaced
   * @param groupPortal host:port, or empty; several are separated by commas
   * @param groupAdmin the IP address at which some server always has the admin API, or empty
   * @param revision rises when a shared address changes; machines take over the highest
   */
  public record Cluster(
      String id, String groupPortal, long certificateMillis, String groupAdmin, long revision) {
    /** Older versions stored no admin address. */
    public Cluster {
      groupAdmin = Objects.requireNonNullElse(groupAdmin, "");
    }

    public Cluster(String id, String groupPortal, long certificateMillis) {
      this(id, groupPortal, certificateMillis, "", 0);
    }

    /** What the certificate of the shared admin address is for. */
    public List<String> names() {
      return groupAdmin.isEmpty() ? List.of() : List.of(groupAdmin);
    }

    public Duration certificateLifetime() {
      return Duration.ofMillis(certificateMillis);
    }
  }

  public MachineState at(Stage next) {
    return new MachineState(next, machine, dataDir, cluster, networks);
  }

  public MachineState with(Machine next) {
    return new MachineState(stage, next, dataDir, cluster, networks);
  }

  public MachineState with(Cluster next) {
    return new MachineState(stage, machine, dataDir, next, networks);
  }

  public MachineState with(Networks next) {
    return new MachineState(stage, machine, dataDir, cluster, next);
  }

  public List<String> hostAddresses() {
    return networks.hosts().isEmpty() ? List.of(machine.address()) : networks.hosts();
  }

  public String replicationAddress() {
    return networks.copies().isEmpty() ? machine.address() : networks.copies();
  }

  public String adminAddress() {
    return networks.admin().isEmpty() ? machine.address() : networks.admin();
  }

  /** What this machine's certificate is for. */
  public List<String> names() {
    return Stream.concat(
            Stream.of(machine.name(), machine.address(), adminAddress()), networks.names().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Why neither the member nor the server may run; empty if they may. */
  public Optional<String> obstacle() {
    return switch (stage) {
      case FOUNDING, MEMBER -> Optional.empty();
      case PREPARING ->
          Optional.of("this machine's setup was interrupted; repeat 'sandrift cluster init'");
      case JOINING ->
          Optional.of("this machine's setup was interrupted; repeat 'sandrift cluster join'");
      case REMOVED ->
          Optional.of(
              "this machine was removed from its cluster; 'sandrift cluster join' adds it again, and 'sandrift cluster reset' lets it start over");
    };
  }
}
