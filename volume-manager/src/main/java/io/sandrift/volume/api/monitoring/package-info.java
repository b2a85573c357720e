/** The answers about the cluster's health, alerts, capacity and load. */
@NullMarked
package io.sandrift.volume.api.monitoring;

import org.jspecify.annotations.NullMarked;
