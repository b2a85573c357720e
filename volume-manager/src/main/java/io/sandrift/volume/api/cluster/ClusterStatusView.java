package io.sandrift.volume.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's health, with the state of every server and volume.
 *
 * @param health degraded: there is a problem, such as a critical alert; failing: some data can't be
 *     reached, or writes wait for min-in-sync
 * @param awaitsRecovery true while the server waits for the catalog to be recovered; otherwise null
 * @param id the cluster's identity; null if the server doesn't know it yet
 * @param notes risks that don't count against the health: single copies, copies that share a zone
 * @param redundancy null while the server waits for the catalog to be recovered
 */
public record ClusterStatusView(
    OpenEnum<Health> health,
    @Nullable Boolean awaitsRecovery,
    String answeredBy,
    @Schema(format = "uuid") @Nullable String id,
    ZooKeeper zookeeper,
    List<ServerHealthView> servers,
    List<String> notes,
    @JsonUnwrapped @Nullable VolumeStates redundancy,
    @JsonUnwrapped Diagnosis diagnosis) {

  /** The overall health. It is failing if some data can't be reached or written. */
  public enum Health {
    OK,
    DEGRADED,
    FAILING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The answering server's connection to ZooKeeper.
   *
   * @param connect the connect string
   * @param canFailOver whether a voter may fail; only if Sandrift runs ZooKeeper
   */
  public record ZooKeeper(
      String connect,
      boolean connected,
      @Nullable Instant awaySince,
      @Nullable Boolean canFailOver) {}

  /**
   * The volumes, by the state of their redundancy.
   *
   * @param volumes the volumes' names, by the state of their redundancy. A server whose view may be
   *     old lists whole volumes as unconfirmed
   * @param volumeTotal how many volumes are placed
   * @param volumeCounts how many volumes have each state of redundancy
   */
  public record VolumeStates(
      Map<String, List<String>> volumes, long volumeTotal, Map<String, Integer> volumeCounts) {}

  /**
   * What is wrong, in words.
   *
   * @param problems what counts against the health, with a line for each volume
   * @param causes the same, with one line for all volumes that have the same problem
   * @param warnings space that is overcommitted or running out, a restored ZooKeeper; they don't
   *     count against the health
   * @param findings all that is wrong, with the open alerts; causes and warnings are its summaries
   */
  public record Diagnosis(
      List<String> problems,
      @Nullable List<String> causes,
      List<String> warnings,
      @Nullable List<Finding> findings) {}

  /**
   * A problem or a warning.
   *
   * @param level {@code problem} or {@code warning}
   * @param source null unless an alert reports it
   */
  public record Finding(
      @Schema(values = {"problem", "warning"}) String level,
      String summary,
      @JsonUnwrapped @Nullable OpenAlert source) {}

  /**
   * The alert that reports a finding.
   *
   * @param alert the name of the alert that it comes from
   * @param procedure the path at which the dashboard shows what to do
   */
  public record OpenAlert(String alert, String procedure, Instant since) {}
}
