package io.sandrift.volume.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's health, with the state of every server and volume.
 *
 * @param awaitsRecovery true while the server waits for the catalog to be recovered; otherwise null
 * @param id the cluster's identity; null if the server doesn't know it yet
 * @param notes risks that may be deliberate, and don't count against the health
 * @param redundancy null while the server waits for the catalog to be recovered
 */
@AnswerOf("GET /v1/cluster")
public record ClusterStatusView(
    OpenEnum<Health> health,
    @Nullable Boolean awaitsRecovery,
    String answeredBy,
    @Nullable String id,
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
   * @param canFailOver null unless Sandrift runs the ensemble
   */
  public record ZooKeeper(
      String connect,
      boolean connected,
      @Nullable Instant awaySince,
      @Nullable Boolean canFailOver) {}

  /**
   * The volumes, by the state of their redundancy.
   *
   * @param volumes their names; a request may limit how many
   */
  public record VolumeStates(
      Map<String, List<String>> volumes, long volumeTotal, Map<String, Integer> volumeCounts) {}

  /**
   * What is wrong, in words.
   *
   * @param problems what counts against the health, with a line for each volume
   * @param causes the same, with one line for all volumes that have the same problem
   * @param findings the causes and the warnings, with their alerts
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
  public record Finding(String level, String summary, @JsonUnwrapped @Nullable OpenAlert source) {}

  /**
   * The alert that reports a finding.
   *
   * @param alert its name
   * @param procedure the path at which the dashboard shows what to do
   */
  public record OpenAlert(String alert, String procedure, Instant since) {}
}
