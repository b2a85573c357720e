package io.sandrift.volume.cli;

import io.sandrift.volume.api.PropertyValues;
import io.sandrift.volume.api.access.PassRequest;
import io.sandrift.volume.api.access.PassView;
import io.sandrift.volume.api.users.CallerView;
import io.sandrift.volume.api.volumes.VolumeChangeRequest;
import io.sandrift.volume.api.volumes.VolumeRequest;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The arguments with which commands such as export and import name a volume and its iSCSI URL,
 * together with the admin API requests that they need for that volume.
 */
public final class VolumeAddress {

  /**
   * The result of looking up a volume.
   *
   * @param url where it is mounted
   * @param usedBytes what it takes of the servers' stores; 0 if the user gave the URL
   */
  public record Found(String url, long usedBytes) {}

  @Mixin private NameArgument name = new NameArgument();

  @Option(
      names = "--volume-url",
      paramLabel = "URL",
      description =
          "Where to mount the volume, if not where the server says:"
              + " iscsi://[user%%secret@]host[:port][,...]/target/lun.")
  private @Nullable String url;

  @Mixin private AdminOption admin = new AdminOption();

  private @Nullable AdminClient server;

  /**
   * The credentials that let one command log in to copy a volume, whatever the volume's access list
   * says.
   *
   * @param initiator the name to log in under
   * @param user the CHAP name
   * @param secret the CHAP secret; never shown
   */
  public record Pass(String initiator, String user, String secret) {
    @Override
    public String toString() {
      return "pass of " + initiator;
    }
  }

  /**
   * Asks for a pass, which administrators are given.
   *
   * @param initiator the name of the command's earlier pass; empty for its first one
   * @return empty if the user is no administrator, or has said where the volume is; or if the
   *     server knows of no passes
   */
  public Optional<Pass> pass(String initiator) {
    if (url != null) {
      return Optional.empty();
    }
    PassRequest request = new PassRequest(initiator);
    try {
      PassView pass = server().post(name.path() + "/access/pass", request, PassView.class).value();
      return Optional.of(new Pass(pass.initiator(), pass.user(), pass.secret()));
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.DENIED || e.exitCode() == ExitCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * What the server says of a volume.
   *
   * @param serial of its disk: the digits of its id
   * @param branch changes with each rollback
   * @param hasData whether it takes space, or is a clone, whose space counts elsewhere
   */
  public record State(
      String serial,
      long sizeBytes,
      int blockBytes,
      int sessions,
      long branch,
      boolean hasData,
      boolean isProtected) {}

  /** Empty if there is no volume of that name. */
  public Optional<State> state() {
    return AdminClient.ifFound(this::askState);
  }

  private VolumeView askVolume() {
    return server().get(name.path(), VolumeView.class).value();
  }

  private State askState() {
    VolumeView volume = askVolume();
    return new State(
        volume.id().replace("-", ""),
        volume.sizeBytes(),
        volume.properties().blockBytes(),
        volume.sessions(),
        Objects.requireNonNullElse(volume.family().branch(), 0L),
        volume.allocatedBytes() > 0 || volume.family().countedAt() != null,
        volume.isProtected());
  }

  /** The iSCSI name of its target, or of the target that it would get. */
  public String targetName() {
    return state().isEmpty() ? name().targetName() : askVolume().target();
  }

  /** See {@link State}. */
  public boolean hasData() {
    return askState().hasData();
  }

  /** See {@link State}. */
  public long branch() {
    return askState().branch();
  }

  /** Whether the user has the role admin, which deleting a snapshot takes. */
  public boolean isAdmin() {
    return server().get("/v1/whoami", CallerView.class).value().role().equals("admin");
  }

  /** The URL that the user gave, if any. */
  public Optional<String> givenUrl() {
    return Optional.ofNullable(url);
  }

  /** Creates the volume, with the defaults for all else. */
  public void create(long sizeBytes, int blockBytes) {
    server()
        .post(
            ApiPaths.VOLUMES,
            VolumeRequest.of(
                name().value(),
                PropertyValues.NONE
                    .with(VolumeProperties.SIZE, sizeBytes)
                    .with(VolumeProperties.BLOCK_SIZE, blockBytes)));
  }

  public void grow(long sizeBytes) {
    server()
        .put(name.path() + "/properties", VolumeChangeRequest.of(VolumeProperties.SIZE, sizeBytes));
  }

  public VolumeSnapshots snapshots() {
    return new VolumeSnapshots(server());
  }

  public VolumeImports imports() {
    return new VolumeImports(this::server, name());
  }

  /** Returns the same client each time, since a token may be readable only once. */
  private synchronized AdminClient server() {
    AdminClient known = server;
    if (known == null) {
      known = admin.connect();
      server = known;
    }
    return known;
  }

  public VolumeName name() {
    return name.name();
  }

  /**
   * Asks the server for the volume, unless the user has said where it is.
   *
   * @throws CommandFailure if there is none of that name, or no server serves it now
   */
  public Found find() {
    if (url != null) {
      return new Found(url, 0);
    }
    VolumeView volume = askVolume();
    if (volume.urls().isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          "no server presents volume '" + name() + "' now; 'sandrift volume show' says more");
    }
    return new Found(volume.urls().get(0), volume.allocatedBytes());
  }
}
