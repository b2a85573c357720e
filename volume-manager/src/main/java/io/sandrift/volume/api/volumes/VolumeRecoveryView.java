package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a forced recovery from one server's copies would do, or has done.
 *
 * @param fingerprint changes when the copies change, so that a request can confirm this very
 *     preview
 * @param taken how many partitions continue with that server's data
 * @param of how many partitions the volume has
 * @param mustBeOff the servers that the user must declare switched off
 * @param givenUp the servers whose copies of these partitions are erased if they return
 * @param obstacle only in a preview: why the recovery would be refused
 */
@AnswerOf({"GET /v1/volumes/{name}/recovery", "POST /v1/volumes/{name}/recovery"})
public record VolumeRecoveryView(
    String volume,
    String from,
    String fingerprint,
    int taken,
    int of,
    List<String> mustBeOff,
    List<String> givenUp,
    List<String> unseenDisks,
    List<Partition> partitions,
    @Nullable RelativesView relatives,
    @Nullable String obstacle) {

  /**
   * A partition that has lost all its in-sync copies.
   *
   * @param copy the state of the chosen server's copy
   * @param leftFor the server that has a better copy
   */
  public record Partition(int partition, String copy, String outcome, @Nullable String leftFor) {}
}
