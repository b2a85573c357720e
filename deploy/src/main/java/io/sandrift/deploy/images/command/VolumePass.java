package io.sandrift.deploy.images.command;

import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.VolumeAddress;
import java.time.Duration;

/**
 * Temporary credentials that let a command log in to a volume without an access list entry. They
 * are renewed during the copy, since moves and lost connections cause new logins. They expire soon
 * after the command ends.
 */
final class VolumePass implements AutoCloseable {

  /** A pass is valid for at least an hour, so two renewals in a row may fail. */
  private static final long RENEWAL_MINUTES = 20;

  private final VolumeAddress volume;
  private final String initiator;
  private final Worker renewal = new Worker("pass");
  private volatile InitiatorOptions options;

  VolumePass(VolumeAddress volume, VolumeAddress.Pass first, InitiatorOptions usual) {
    this.volume = volume;
    this.initiator = first.initiator();
    this.options = with(usual, first);
    renewal.every(Duration.ofMinutes(RENEWAL_MINUTES), this::renew);
  }

  /** What the next login is made with. */
  InitiatorOptions options() {
    return options;
  }

  private void renew() {
    try {
      volume.pass(initiator).ifPresent(next -> options = with(options, next));
    } catch (CommandFailure e) {
      // The current pass is valid until the next attempt, and its expiry matters only at a new
      // login.
    }
  }

  private static InitiatorOptions with(InitiatorOptions options, VolumeAddress.Pass pass) {
    return options
        .withInitiatorName(new IscsiName(pass.initiator()))
        .withChap(new ChapCredentials(pass.user(), ChapSecret.of(pass.secret())), null);
  }

  @Override
  public void close() {
    renewal.close();
  }
}
