package io.sandrift.deploy.simulation;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.List;

/** A server of a {@link ModelCluster}. */
final class ModelServer {

  final ServerId id;
  final List<ModelDisk> disks = new ArrayList<>();
  final ModelGauge link;

  /** The volume of each copy that is to move between its disks, in the order of the requests. */
  final List<ModelVolume> moves = new ArrayList<>();

  boolean runs = true;
  boolean isDraining;
  String zone = "";
  int weight = 1;

  ModelServer(ServerId id, double linkSpeed) {
    this.id = id;
    this.link = new ModelGauge(linkSpeed);
  }

  ModelDisk addDisk(String diskClass, double speed, long capacity) {
    ModelDisk disk = new ModelDisk(this, diskClass, speed, capacity);
    disks.add(disk);
    return disk;
  }

  /** Like a real server, it moves the copies of one volume at a time between its disks. */
  boolean isMoving(ModelVolume volume) {
    return moves.indexOf(volume) == 0;
  }

  /** Whether messages queue for its link. */
  boolean isLate() {
    return link.done() > 0.9 * link.speed;
  }
}
