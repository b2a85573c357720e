package io.sandrift.volume.cli.snapshot;

import io.sandrift.volume.lineage.SnapshotName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The one snapshot that a command is about. */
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
  public static final class Converter implements ITypeConverter<SnapshotName> {
    @Override
    public SnapshotName convert(String value) {
      try {
        return SnapshotName.parse(value);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
