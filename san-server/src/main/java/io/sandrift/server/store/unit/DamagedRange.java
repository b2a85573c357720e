package io.sandrift.server.store.unit;

import java.util.List;

/**
 * A run of adjacent damaged blocks in one slot (allocated area of a data file) of a stripe unit,
 * with the volumes and snapshots that it affects.
 *
 * @param offset in the stripe unit, in bytes
 * @param views the numbers of the views (volumes, clones and snapshots) that read these blocks,
 *     ascending; at least one
 */
public record DamagedRange(long unit, int offset, int length, List<Long> views) {}
