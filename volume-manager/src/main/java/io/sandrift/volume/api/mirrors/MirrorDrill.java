package io.sandrift.volume.api.mirrors;

import java.util.List;

/**
 * The result of testing a failover: clones of all volumes of one recovery point.
 *
 * @param clones their names
 */
public record MirrorDrill(String mirror, MirrorView.Point point, List<String> clones) {}
