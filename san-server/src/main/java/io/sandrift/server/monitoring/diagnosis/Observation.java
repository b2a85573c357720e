package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.server.iscsi.qos.Traffic;
import java.util.List;
import java.util.Map;

/**
 * What one server saw while it watched a volume. Amounts are rates, so a time is in seconds a
 * second: the mean number of requests that were waiting. Goes between servers as JSON.
 *
 * @param sessions of the volume here
 * @param underWay their commands at the end, without those that wait for the limit
 * @param traffic of those sessions
 * @param links to the servers that this one needs for the volume
 * @param work who gave this server how much to do
 */
public record Observation(
    String server,
    int sessions,
    int underWay,
    Traffic traffic,
    Disk disk,
    List<Link> links,
    Processor processor,
    Usage work) {

  /**
   * Who used how much of something, in any one unit.
   *
   * @param own the volume that is asked about
   * @param neighbours the busiest other volumes, by name
   * @param copies rebuilds and moves
   */
  public record Usage(double own, Map<String, Double> neighbours, double copies) {

    double total() {
      return own + copies + neighbours.values().stream().mapToDouble(Double::doubleValue).sum();
    }
  }

  /**
   * The requests that the page cache didn't answer at once.
   *
   * @param waits their time
   * @param meanSeconds what one of the volume's took
   * @param threads that the store had for them
   * @param computing the time in which those ran, or waited for a processor
   */
  public record Disk(Usage waits, double meanSeconds, int threads, double computing) {}

  /**
   * The way to another server.
   *
   * @param requests of the volume that took it
   * @param answers false if no ping came back
   * @param use of this server's network, 0 to 1; 0 if unknown
   */
  public record Link(
      String to, double requests, double roundTripSeconds, boolean answers, double use) {}

  /**
   * The busiest of the threads that the volume's commands pass.
   *
   * @param running the part of the time in which it ran
   * @param waiting the part in which it was ready and had no processor, garbage collection included
   * @param work who gave it how much to do
   * @param serverShare the part of the machine's processors that the server got
   */
  public record Processor(double running, double waiting, Usage work, double serverShare) {

    double busy() {
      return running + waiting;
    }
  }
}
