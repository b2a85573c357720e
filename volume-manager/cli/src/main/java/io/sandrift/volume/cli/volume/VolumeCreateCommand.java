package io.sandrift.volume.cli.volume;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.operations.OperationState;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.Warnings;
import io.sandrift.volume.cli.snapshot.SnapshotArgument;
import io.sandrift.volume.cli.snapshot.SnapshotCommand;
import io.sandrift.volume.text.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift volume create}, which creates a thin-provisioned volume, either empty
 * or as a clone.
 */
@Command(
    name = "create",
    description = {
      "Create a volume. It is thin: it takes space as it is written.",
      "",
      "Nobody may mount it until 'sandrift access allow' says who, unless it is --open.",
      "",
      "A clone (--from) is writable at once, and shares its snapshot's space and servers. It has the"
          + " snapshot's size and its volume's properties, unless told otherwise, but not its access list or labels."
    },
    modelTransformer = PropertyOptions.OfCreation.class,
    exitCodeList = {
      ExitCode.OK_LINE + ", or the same volume existed already",
      "3:there is no such snapshot or volume",
      "4:a volume of that name exists and is different"
    },
    footer = {
      "  sandrift volume create scratch --size 10GiB --open",
      "  sandrift volume create test --from db:monday",
      "  sandrift volume create archive --from db --independent --replicas 3",
      "  sandrift volume create ledger --size 100GiB --replicas 3",
      "  sandrift volume create db.prod --size 2TiB --block-size 4096 --service-class gold"
    })
final class VolumeCreateCommand implements Runnable {

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      converter = NameConverter.class,
      description = "1 to 63 lower-case letters, digits, inner hyphens and dots.")
  private @Nullable VolumeName name;

  @Option(
      names = "--from",
      paramLabel = "VOLUME[:NAME]",
      converter = OriginConverter.class,
      description =
          "Make it a clone of this snapshot, or of this volume as it is now. Without, --size is needed.")
  private @Nullable String from;

  @Option(
      names = "--independent",
      description =
          "With --from: the servers copy the data, so the clone shares nothing, and may have other replicas and partitions. Waits for the copy, which continues if you stop waiting.")
  private boolean isIndependent;

  @Option(
      names = "--accept-loss",
      description =
          "With --from: also from a damaged origin, which may have lost data. The clone is marked as damaged.")
  private boolean acceptsLoss;

  @Option(names = "--open", description = "Let every initiator mount it.")
  private boolean open;

  @Option(
      names = {"-l", "--label"},
      paramLabel = "KEY=VALUE",
      description = "Give it this label; may be repeated.")
  private List<String> labels = new ArrayList<>();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    Answer<VolumeView> begun = server.post(ApiPaths.VOLUMES, request(server), VolumeView.class);
    shared.print(
        awaitCopy(server, begun),
        created ->
            shared.isWide()
                ? VolumeViews.one(created)
                : VolumeViews.created(created, access(server)));
    Warnings.print(begun.value().warnings(), shared.format(), shared.err());
    if (shared.isTable()) {
      shared.note(
          "Next: 'sandrift attachment token %s' lets a Linux host mount it.".formatted(name));
    }
  }

  /** The volume exists by now, so the command must not fail if its access list can't be read. */
  private Optional<String> access(AdminClient server) {
    try {
      return Optional.of(
          whoMayLogIn(
              server.get(ApiPaths.VOLUMES + "/" + name + "/access", AccessView.class).value()));
    } catch (CommandFailure unreadable) {
      return Optional.empty();
    }
  }

  private static String whoMayLogIn(AccessView access) {
    if (access.open()) {
      return "open to all hosts";
    }
    return access.rules().isEmpty() && access.attachedHosts().isEmpty()
        ? "closed: no host may log in yet"
        : "only allowed or attached hosts may log in";
  }

  /** Watches the volume and not its operation, which a platform's token may not see. */
  private Answer<VolumeView> awaitCopy(AdminClient server, Answer<VolumeView> begun) {
    Answer<VolumeView> volume = begun;
    String told = "";
    OperationView copy = volume.value().features().copy();
    while (copy != null) {
      String detail = ControlCharacters.escapeLine(copy.detail());
      if (copy.state().is(OperationState.FAILED)) {
        throw new CommandFailure(ExitCode.FAILURE, detail);
      }
      if (!detail.equals(told) && shared.isTable()) {
        shared.note(detail);
        told = detail;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
      volume = server.get(ApiPaths.VOLUMES + "/" + name, VolumeView.class);
      copy = volume.value().features().copy();
    }
    return volume;
  }

  private VolumeRequest request(AdminClient server) {
    if (name == null) {
      throw new IllegalStateException("picocli requires it");
    }
    PropertyValues properties = PropertyOptions.asked(shared.command());
    JsonNode givenLabels = LabelArguments.ifAny(labels);
    if (from == null && !properties.has(VolumeProperties.SIZE)) {
      throw shared.misuse("Missing required option: '--size=SIZE', or '--from=VOLUME:NAME'");
    }
    if (properties.has(VolumeProperties.SIZE)) {
      properties =
          checked(
              name,
              properties,
              properties.get(VolumeProperties.BLOCK_SIZE).asInt(usualBlockBytes(server)));
    }
    return new VolumeRequest(
        name.value(),
        properties,
        givenLabels,
        open ? Boolean.TRUE : null,
        from,
        isIndependent,
        acceptsLoss);
  }

  private int usualBlockBytes(AdminClient server) {
    if (from == null) {
      return VolumeProperties.DEFAULTS.blockBytes();
    }

    try {
      return from.contains(":")
          ? server
              .get(SnapshotCommand.SNAPSHOTS + "/" + from + "?sizes=false", SnapshotView.class)
              .value()
              .blockBytes()
          : server
              .get(ApiPaths.VOLUMES + "/" + from, VolumeView.class)
              .value()
              .properties()
              .blockBytes();
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) {
        throw e;
      }
      // The clone may exist already, and its origin be deleted; the server will tell.
      return VolumeProperties.DEFAULTS.blockBytes();
    }
  }

  /** Rounds the size up to whole blocks, and reports a mistake even when no server runs. */
  private PropertyValues checked(VolumeName name, PropertyValues asked, int blockBytes) {
    try {
      ByteSize size = new ByteSize(asked.get(VolumeProperties.SIZE).asLong());
      PropertyValues rounded =
          blockBytes > 0
              ? asked.with(VolumeProperties.SIZE, size.roundedUpTo(blockBytes).bytes())
              : asked;
      VolumeProperties.read(name, rounded.json());
      return rounded;
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          shared.command().commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads a snapshot's or a volume's name. */
  static final class OriginConverter implements ITypeConverter<String> {
    @Override
    public String convert(String value) {
      return (value.contains(":")
              ? new SnapshotArgument.Converter().convert(value)
              : new NameConverter().convert(value))
          .toString();
    }
  }
}
