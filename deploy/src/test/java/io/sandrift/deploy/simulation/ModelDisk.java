package io.sandrift.deploy.simulation;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.DiskOrServer;
import java.util.List;

/** A disk of a {@link ModelCluster}. */
final class ModelDisk {

  /** The share of a disk's time that copying takes. */
  static final double COPYING = 1.0 / 3;

  final ModelServer server;
  final DiskOrServer part;
  final String diskClass;
  final long capacity;
  final ModelGauge gauge;
  boolean works = true;
  long used;

  /** What the planner says of it, and of its server. */
  List<SlowPart> slow = List.of();

  /** How many copies it gives or takes now. */
  int transfers;

  ModelDisk(ModelServer server, String diskClass, double speed, long capacity) {
    int number = server.disks.size() + 1;
    this.server = server;
    this.part = new DiskOrServer(server.id, number, "d" + number);
    this.diskClass = diskClass;
    this.gauge = new ModelGauge(speed);
    this.capacity = capacity;
  }

  boolean isReachable() {
    return works && server.runs;
  }

  long free() {
    return capacity - used;
  }

  /** The share of what hosts ask that it and its server's link do. */
  double served() {
    double own = gauge.speed * (transfers > 0 ? 1 - COPYING : 1) / gauge.asked;
    return Math.min(1, Math.min(own, server.link.speed / server.link.asked));
  }

  /** Like a disk with a quota, it looks nearly idle until it is nearly saturated. */
  double busy() {
    return Math.pow(Math.min(1, gauge.done() / gauge.speed + (transfers > 0 ? COPYING : 0)), 4);
  }

  double bytesCopiedInASecond() {
    return COPYING * (1 << 20) * Math.min(gauge.speed, server.link.speed) / Math.max(1, transfers);
  }

  @Override
  public String toString() {
    return part.toString();
  }
}
