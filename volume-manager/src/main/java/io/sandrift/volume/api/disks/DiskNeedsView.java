package io.sandrift.volume.api.disks;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.UUID;

/**
 * What the catalog expects of one server's disks, whether that server runs or not.
 *
 * <p>A command erases a device if this answer shows that nothing needs it. So, unlike in other
 * answers, an absent field is an error here, and doesn't read as empty.
 *
 * @param cluster as in the disks' labels
 * @param disks those that aren't abandoned or being erased
 */
public record DiskNeedsView(
    @JsonSetter(nulls = Nulls.FAIL) UUID cluster,
    @JsonSetter(nulls = Nulls.FAIL) boolean running,
    @JsonSetter(nulls = Nulls.FAIL) boolean removed,
    @JsonSetter(nulls = Nulls.FAIL) List<Dependents> disks) {

  /**
   * The volumes that depend on one disk.
   *
   * @param id as in the disk's label
   * @param volumes those with replicas on it
   * @param lastCopies those with a partition that is in sync only there
   */
  public record Dependents(
      @JsonSetter(nulls = Nulls.FAIL) UUID id,
      @JsonSetter(nulls = Nulls.FAIL) String name,
      @JsonSetter(nulls = Nulls.FAIL) List<String> volumes,
      @JsonSetter(nulls = Nulls.FAIL) List<String> lastCopies) {}
}
