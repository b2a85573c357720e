package io.sandrift.volume.cli;

import io.sandrift.volume.api.volumes.ImportInitiatorRequest;
import io.sandrift.volume.api.volumes.ImportRequest;
import io.sandrift.volume.api.volumes.ImportView;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sets, reads and removes a volume's import mark through the admin API. The mark shows that an
 * import has begun to write the volume, and hasn't finished.
 */
public final class VolumeImports {

  /** The longest name of a source that a server keeps. */
  public static final int MAX_SOURCE_LENGTH = 1024;

  /** The id of the mark that closes a mirror's volume wherever the mirror isn't active. */
  public static final String MIRROR_MARK = "mirror";

  private final Supplier<AdminClient> server;
  private final String path;

  VolumeImports(Supplier<AdminClient> server, VolumeName volume) {
    this.server = server;
    this.path = ApiPaths.VOLUMES + "/" + volume + "/import";
  }

  /** A source's name as a server keeps it. */
  public static String shortened(String source) {
    return source.substring(Math.max(0, source.length() - MAX_SOURCE_LENGTH));
  }

  /** The source of the import that hasn't ended, if there is one. */
  public Optional<String> incomplete() {
    return mark()
        .filter(ImportView::incomplete)
        .map(mark -> Objects.requireNonNullElse(mark.source(), ""));
  }

  /** Whether the volume has the mark because it follows another's backups. */
  public boolean isStandby() {
    return mark().filter(mark -> "standby".equals(mark.id())).isPresent();
  }

  /** Whether the volume has the mark because its mirror isn't active at this site. */
  public boolean isMirrorStandby() {
    return mark().filter(mark -> MIRROR_MARK.equals(mark.id())).isPresent();
  }

  /**
   * Marks the volume, and closes it to all but this initiator and administrators' copies.
   *
   * @param isDamaged whether the source may have lost data, so that the volume is marked as damaged
   * @return the mark's id
   */
  public String begin(String source, String initiator, boolean isDamaged) {
    ImportRequest request = new ImportRequest(shortened(source), initiator, isDamaged);
    return Objects.requireNonNull(server.get().put(path, request, ImportView.class).value().id());
  }

  /** Lets another initiator log in under the existing mark. */
  public void admit(String initiator) {
    server.get().put(path + "/initiator", new ImportInitiatorRequest(initiator));
  }

  /**
   * Removes the mark.
   *
   * @throws CommandFailure if another import has begun since
   */
  public void end(String id) {
    server.get().delete(path + "?id=" + id);
  }

  /** Removes whatever mark there is. */
  public void abandon() {
    server.get().delete(path);
  }

  private Optional<ImportView> mark() {
    return AdminClient.ifFound(() -> server.get().get(path, ImportView.class).value());
  }
}
