package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The load of the whole cluster at one moment in its recent history ({@link LoadTrend}).
 *
 * @param mean the mean pressure (normalised load, where 1 is saturated) of the servers that were
 *     alive
 * @param max the largest of those pressures
 * @param imbalance how unevenly the load was spread; 1 is balanced
 * @param sessions the sessions of all servers that were alive
 * @param servers each server that was alive, by id; empty in a large cluster
 */
public record TrendPoint(
    Instant at,
    double mean,
    double max,
    double imbalance,
    int sessions,
    SortedMap<ServerId, ServerPoint> servers) {

  public TrendPoint {
    servers = Collections.unmodifiableSortedMap(new TreeMap<>(servers));
  }
}
