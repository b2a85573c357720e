package io.sandrift.server.iscsi.qos;

/**
 * One server's recent use of one QoS limit (IOPS or throughput) of a volume, as it reports it to
 * the other servers.
 *
 * @param use the use in the last interval, as a fraction of the limit
 * @param wantsMore whether the server used all that it was allowed
 * @param excessSeconds this server's count of how much all servers have used beyond the limit and
 *     not yet made up for, in seconds at the limit's rate
 */
record Demand(double use, boolean wantsMore, double excessSeconds) {

  static final Demand NONE = new Demand(0, false, 0);
}
