package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;

/**
 * Identifies something whose speed the planner monitors: a disk, or a whole server as the other
 * servers see it.
 *
 * @param disk its number at the server; negative for the server itself
 * @param name of the disk; empty for the server itself
 */
public record DiskOrServer(ServerId server, int disk, String name) {

  public static DiskOrServer of(ServerId server) {
    return new DiskOrServer(server, -1, "");
  }

  public boolean namesADisk() {
    return disk >= 0;
  }

  /** As in "disk b:d1" or "server b". */
  public String inWords() {
    return (namesADisk() ? "disk " : "server ") + this;
  }

  @Override
  public String toString() {
    return namesADisk() ? server + ":" + name : server.toString();
  }
}
