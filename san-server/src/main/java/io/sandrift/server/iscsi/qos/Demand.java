package io.sandrift.server.iscsi.qos;

/**
 * What one server tells the others about one limit of a volume.
 *
 * @param use in the last round, as a part of the limit
 * @param wantsMore whether it used all that it was allowed
 * @param excessSeconds by its count, how much all servers have used beyond the limit and not yet
 *     made up for, in seconds of the limit
 */
record Demand(double use, boolean wantsMore, double excessSeconds) {

  static final Demand NONE = new Demand(0, false, 0);
}
