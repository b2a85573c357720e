package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.cli.AdminMixin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift sso show}, which prints the settings of single sign-on. */
@Command(
    name = "show",
    description = "Show the settings, and whether the provider answers.",
    footer = "  sandrift sso show")
final class SsoShowCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.print(shared.connect().get(SsoCommand.SSO, SsoView.class), SsoCommand::table);
  }
}
