package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.MissingServer;
import java.util.List;

/**
 * What compression would save, by a sample of a volume's data. The sizes are those of all copies,
 * with snapshots and linked clones.
 *
 * @param usedBytes what they take now
 * @param compressedBytes what they would take if all data were cold
 * @param coldBytes what they would take if only the data that are cold now were compressed
 * @param missing the servers whose copies aren't counted
 */
public record CompressionEstimateView(
    String volume,
    long usedBytes,
    long compressedBytes,
    long coldBytes,
    List<MissingServer> missing) {}
