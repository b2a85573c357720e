package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.cli.TextConverter;
import io.sandrift.volume.lineage.SnapshotName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/**
 * The positional argument {@code VOLUME:NAME}, which names the snapshot that a command works on.
 */
public final class SnapshotArgument {

  @Parameters(
      index = "0",
      paramLabel = "VOLUME:NAME",
      converter = Converter.class,
      description = "The snapshot, such as db:monday.")
  private @Nullable SnapshotName name;

  SnapshotName name() {
    return Objects.requireNonNull(name, "picocli requires it");
  }

  /** The snapshot's path in the admin API. */
  String path() {
    return SnapshotCommand.SNAPSHOTS + "/" + name();
  }

  /** Reads snapshots' names. */
  public static final class Converter extends TextConverter<SnapshotName> {
    public Converter() {
      super(SnapshotName::parse);
    }
  }
}
