/**
 * The main path of each feature, as an administrator and a host take it. These tests share three
 * servers and break nothing, so that {@code mvn verify} can run them all. Each feature's own
 * package has its special cases and faults.
 */
package io.sandrift.acceptance.mainpaths;
