package io.sandrift.volume.api.mirrors;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/**
 * The result of testing a failover: clones of all volumes of one recovery point.
 *
 * @param clones their names
 */
@AnswerOf("POST /v1/mirrors/{mirror}/test")
public record MirrorDrill(String mirror, MirrorView.Point point, List<String> clones) {}
