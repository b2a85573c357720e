package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sso.SsoView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Consent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift sso off}, which switches single sign-on off. */
@Command(
    name = "off",
    description = "Switch single sign-on off: forget its settings, and end all sign-ins.",
    footer = "  sandrift sso off")
final class SsoOffCommand implements Runnable {

  @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    consent.require(
        () -> "End all sign-ins? Only users' tokens, and root on a server, will still work.");
    server.delete(SsoCommand.SSO);
    SsoView off = new SsoView(false, null, null);
    shared.print(AnswerJson.write(off), () -> SsoCommand.table(off));
  }
}
