package io.sandrift.volume.cli;

import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeName;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Checks an iSCSI target name that a user gave in place of a volume name. After a rename, the last
 * part of the target name may be another volume's name, and the command must not touch that volume.
 */
final class TargetArguments {
  private TargetArguments() {}

  /**
   * @throws CommandFailure if the command was given a target whose name part is another volume's
   */
  static void check(CommandSpec command, AdminClient server) {
    command.positionalParameters().stream()
        .filter(
            parameter ->
                parameter.type() == VolumeName.class
                    || parameter.paramLabel().equals("VOLUME[:NAME]"))
        .flatMap(parameter -> parameter.originalStringValues().stream())
        .flatMap(text -> VolumeName.ofTarget(text).stream())
        .forEach(name -> check(name, server));
  }

  private static void check(VolumeName name, AdminClient server) {
    String target =
        AdminClient.ifFound(
                () -> server.get(ApiPaths.VOLUMES + "/" + name, VolumeView.class).value().target())
            .orElse(name.targetName());
    if (!target.equals(name.targetName())) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "%s isn't the target of volume '%s'; give a volume's name, which 'sandrift volume list --search %s' finds"
              .formatted(name.targetName(), name, name.targetName()));
    }
  }
}
