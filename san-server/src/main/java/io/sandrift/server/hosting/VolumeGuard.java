package io.sandrift.server.hosting;

import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.TargetGuard;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import io.sandrift.volume.catalog.VolumeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides from a volume's access list which initiators may log in to its targets, and how they must
 * authenticate.
 */
public final class VolumeGuard implements TargetGuard {

  private final AccessLists lists;
  private final Function<String, Optional<VolumeId>> volumes;
  private final Authentication usual;

  /**
   * @param volumes maps a presented target's name to its volume
   * @param usual the authentication required for volumes without CHAP users of their own
   */
  public VolumeGuard(
      AccessLists lists, Function<String, Optional<VolumeId>> volumes, Authentication usual) {
    this.lists = lists;
    this.volumes = volumes;
    this.usual = usual;
  }

  /**
   * No authentication is required: most hosts discover without it, and the result depends only on
   * their name. A host configured for CHAP may authenticate as any volume's user.
   */
  @Override
  public Authentication discovery() {
    return new Authentication.Voluntary(
        name -> {
          List<Authentication.Chap> known = new ArrayList<>(lists.chapUsers(name));
          if (usual instanceof Authentication.Chap chap) {
            known.add(chap);
          }
          return known;
        });
  }

  @Override
  public boolean admits(Target target, String initiator, InetAddress from) {
    return volumes
        .apply(target.name())
        .map(volume -> lists.admits(volume, initiator, from))
        .orElse(false);
  }

  @Override
  public boolean isAttached(Target target, String initiator) {
    return volumes
        .apply(target.name())
        .flatMap(volume -> lists.of(volume).attachments().admitting(initiator))
        .isPresent();
  }

  @Override
  public @Nullable Authentication authentication(Target target, String initiator) {
    return volumes
        .apply(target.name())
        .map(volume -> lists.authentication(volume, initiator, target.authentication()))
        .orElse(null);
  }

  @Override
  public boolean accepts(Target target, Credentials earlier) {
    return volumes
        .apply(target.name())
        .filter(volume -> lists.accepts(volume, lists.of(volume), earlier, target.authentication()))
        .isPresent();
  }
}
