package io.sandrift.server.iscsi.qos;

import java.util.Objects;

/**
 * One server's report of its demand for a volume's IOPS and throughput limits. Sent between servers
 * as JSON.
 *
 * @param limitsHash distinguishes reports from before a change of the limits from those after it
 */
record DemandReport(int limitsHash, Demand commands, Demand bytes) {

  DemandReport {
    Objects.requireNonNull(commands, "commands");
    Objects.requireNonNull(bytes, "bytes");
  }

  boolean isIdle() {
    return commands.use() == 0 && bytes.use() == 0;
  }
}
