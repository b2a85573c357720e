package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.roster.Machine;
import java.time.Duration;
import java.util.Optional;

/**
 * What {@code cluster init} or {@code cluster join} has made of this machine.
 *
 * @param dataDir the absolute path of its server's data directory
 */
public record MachineState(Stage stage, Machine machine, String dataDir, Cluster cluster) {

  /** How far the machine has come. Repeating a command continues from here. */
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
   * @param groupPortal host:port, or empty
   */
  public record Cluster(String id, String groupPortal, long certificateMillis) {

    public Duration certificateLifetime() {
      return Duration.ofMillis(certificateMillis);
    }
  }

  public MachineState at(Stage next) {
    return new MachineState(next, machine, dataDir, cluster);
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
              "this machine was removed from its cluster; 'sandrift cluster join' adds it again");
    };
  }
}
