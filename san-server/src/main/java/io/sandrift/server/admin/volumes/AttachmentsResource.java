package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.Member;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.RequestBody;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.ServerStatus;
import io.sandrift.server.admin.sessions.Detachments;
import io.sandrift.server.admin.sessions.SessionTerminator;
import io.sandrift.server.admin.sessions.SessionsResource;
import io.sandrift.server.distribution.ClusterSessions;
import io.sandrift.server.distribution.SessionInfo;
import io.sandrift.server.hosting.AttachedHosts;
import io.sandrift.server.iscsi.access.AccessList;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.server.iscsi.access.AttachmentConflict;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.access.AttachmentList;
import io.sandrift.volume.api.access.AttachmentRequest;
import io.sandrift.volume.api.access.AttachmentView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/volumes/{name}/attachments}: attaches a volume to a host, lists its
 * attachments, and detaches and fences hosts. Platforms such as Kubernetes use it to control which
 * host may write.
 */
public final class AttachmentsResource implements AdminResource {

  /**
   * Where an attached host logs in: at the group portals, or at those of the running servers.
   *
   * @param adminUrls where it reaches the admin API now; its token's addresses may be outdated
   */
  public record Portals(
      Supplier<List<String>> adminUrls,
      List<String> group,
      ServerStatus status,
      Predicate<List<String>> areOutOfReach) {
    AttachmentView.Addresses now() {
      // If no server is on the group portal's network, hosts must have a route to the servers.
      boolean isRouted = status.members().stream().map(Member::portals).allMatch(areOutOfReach);
      return new AttachmentView.Addresses(
          adminUrls.get(),
          group,
          status.members().stream()
              .filter(member -> isRouted || !areOutOfReach.test(member.portals()))
              .flatMap(member -> member.portals().stream())
              .toList());
    }
  }

  /** Idle hosts ping every 5 s. */
  private static final Duration MAX_ACTIVE_SILENCE = Duration.ofSeconds(10);

  private final Function<Exchange, Volume> volumes;
  private final AccessLists lists;
  private final AttachedHosts hosts;

  private final SessionTerminator ending;
  private final Portals portals;
  private final Consumer<Volume> requireAttachable;
  private final HostTokensResource tokens;

  private final InstantSource clock;

  /**
   * @param requireAttachable throws if a volume must get no new host
   */
  public AttachmentsResource(
      Function<Exchange, Volume> volumes,
      Consumer<Volume> requireAttachable,
      AccessLists lists,
      AttachedHosts hosts,
      SessionTerminator ending,
      Portals portals,
      HostTokensResource tokens,
      InstantSource clock) {
    this.volumes = volumes;
    this.requireAttachable = requireAttachable;
    this.lists = lists;
    this.hosts = hosts;

    this.ending = ending;
    this.portals = portals;
    this.tokens = tokens;

    this.clock = clock;
  }

  @Override
  public void routes(AdminRoutes routes) {
    String attachments = "/v1/volumes/{name}/attachments";
    routes
        .get(attachments, Role.VIEWER.orPrefix().orHost(tokens::holder), this::list)
        .put(attachments + "/{host}", Role.ADMIN.orPrefix().orHost(tokens::applicant), this::attach)
        .delete(
            attachments + "/{host}", Role.ADMIN.orPrefix().orHost(tokens::holder), this::detach);
  }

  private void list(Exchange exchange) {
    Volume volume = volumes.apply(exchange);
    lists.catchUp();
    List<Attachment> all =
        lists.of(volume.id()).attachments().all().stream()
            .filter(each -> tokens.mayUse(exchange, volume, each))
            .toList();
    if (all.isEmpty()) {
      exchange.answer(new AttachmentList(volume.name().value(), List.of(), List.of()));
      return;
    }
    AttachedHosts.Survey survey = hosts.poll(volume.id());
    exchange.answer(
        new AttachmentList(
            volume.name().value(),
            all.stream().map(each -> view(volume, each, contact(each, survey))).toList(),
            SessionsResource.missing(survey.silent())));
  }

  private void attach(Exchange exchange) {
    Volume volume = volumes.apply(exchange);
    AttachmentRequest body = exchange.body(AttachmentRequest.class);
    if (lists.of(volume.id()).attachments().ofHost(host(exchange)).isEmpty()) {
      requireAttachable.accept(volume);
    }
    requireNoOtherHosts(volume);
    try {
      Attachment wanted =
          Attachment.create(
              host(exchange),
              body.exclusive(),
              body.readOnly(),
              clock.instant().truncatedTo(ChronoUnit.MILLIS));
      if (exchange.caller().isHost()) {
        String secret = RequestBody.required(body.secret(), "secret");
        tokens
            .heldBy(exchange, volume)
            .ifPresentOrElse(
                own -> repeat(exchange, volume, own, wanted, secret),
                () ->
                    tokens.spend(
                        exchange, volume, wanted, () -> attach(exchange, volume, wanted, secret)));
      } else {
        attach(exchange, volume, wanted, body.secret());
      }
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    } catch (AttachmentConflict conflict) {
      throw problem(volume, conflict);
    }
  }

  private void attach(
      Exchange exchange, Volume volume, Attachment wanted, @Nullable String secret) {
    Optional<Attachment> rekeyed = withOtherSecret(volume, wanted.host(), secret);
    rekeyed.ifPresent(earlier -> requireInactive(volume, earlier));
    Attachment attached = lists.attach(volume.id(), wanted, secret);
    rekeyed.ifPresent(earlier -> endSessions(volume, earlier));
    confirm(exchange, volume, attached);
  }

  /** The host's attachment, if this secret would replace the one that it has. */
  private Optional<Attachment> withOtherSecret(
      Volume volume, String host, @Nullable String secret) {
    if (secret == null) {
      return Optional.empty();
    }
    lists.reread(volume.id());
    return lists
        .of(volume.id())
        .attachments()
        .ofHost(host)
        .filter(own -> !lists.hasSecret(volume.id(), own, secret));
  }

  /** A host that has restarted may have a new secret, and old sessions that nobody uses. */
  private void requireInactive(Volume volume, Attachment attachment) {
    if (hosts.poll(volume.id()).contacts().stream()
        .filter(contact -> contact.initiator().equals(attachment.initiator()))
        .anyMatch(contact -> contact.silentMillis() < MAX_ACTIVE_SILENCE.toMillis())) {
      throw new Problem(
          409,
          "volume-in-use",
          "host '%2$s' is logged in to volume '%1$s' without this secret; log it out first, or shut it out with 'sandrift attachment delete %1$s %2$s'"
              .formatted(volume.name(), attachment.host()));
    }
  }

  private void endSessions(Volume volume, Attachment attachment) {
    ending.spreadAccessLists();
    ClusterSessions all = ending.sessionsOf(volume);
    List<SessionInfo> own =
        all.sessions().stream()
            .filter(session -> session.client().equals(attachment.initiator()))
            .toList();
    if (!own.isEmpty() || !all.silent().isEmpty()) {
      ending.end(volume, own, all.silent(), "its attachment has a new secret");
    }
  }

  /** Stores nothing, so that an attachment that has just been ended can't come back. */
  private void repeat(
      Exchange exchange, Volume volume, Attachment own, Attachment wanted, String secret) {
    if (own.detaching()) {
      throw Problem.ofHostToken();
    }
    if (!own.host().equals(wanted.host())
        || own.exclusive() != wanted.exclusive()
        || own.readOnly() != wanted.readOnly()
        || !secret.equals(exchange.token())) {
      throw new Problem(403, "a host may repeat its attachment, but not change it");
    }
    confirm(exchange, volume, own);
  }

  private void confirm(Exchange exchange, Volume volume, Attachment attached) {
    if (attached.exclusive() || lists.of(volume.id()).attachments().all().size() == 1) {
      ending.fenceUnattached(volume, attached.host(), () -> unattached(volume, attached));
    } else {
      // An initiator doesn't retry if a server with a stale access list refuses its first login.
      ending.spreadAccessLists();
    }
    exchange.answer(view(volume, attached, null));
  }

  private void detach(Exchange exchange) {
    String host = host(exchange);
    Optional<String> initiator = exchange.parameter("initiator");
    Volume volume = volumes.apply(exchange);
    // A host that leaves by itself hasn't lost anybody's trust.
    Detachments detachments =
        new Detachments(
            lists,
            exchange.caller().isHost() ? ending::fence : tokens.revokingBefore(ending::fence));
    detachments.detach(
        volume,
        each ->
            each.host().equals(host)
                && initiator.map(each.initiator()::equals).orElse(true)
                && tokens.mayUse(exchange, volume, each));
    exchange.done();
  }

  /**
   * The sessions that can't stay beside a new attachment: those that began while it was made, and,
   * beside an exclusive one, those of exports and imports. These return read-only.
   */
  private AttachedHosts.Survey unattached(Volume volume, Attachment attached) {
    AttachedHosts.Survey all = hosts.poll(volume.id());
    return new AttachedHosts.Survey(
        all.contacts().stream()
            .filter(each -> AttachmentName.idOf(each.initiator()).isEmpty())
            .filter(each -> attached.exclusive() || !lists.isPass(volume.id(), each.initiator()))
            .toList(),
        all.silent());
  }

  /** A session may have been kept when its rule was removed, so all servers are asked. */
  private void requireNoOtherHosts(Volume volume) {
    AccessList list = lists.of(volume.id());
    AttachedHosts.Survey survey = hosts.poll(volume.id());
    boolean admitsOthers =
        list.attachments().isEmpty() && (list.isOpen() || !list.rules().isEmpty());
    if (admitsOthers && !survey.silent().isEmpty()) {
      throw new Problem(
          503,
          "hosts without an attachment may use volume '"
              + volume.name()
              + "' at "
              + Words.listed(survey.silent())
              + ", from where no answer comes; repeat, or close the volume with --disconnect");
    }
    for (AttachedHosts.Contact contact : survey.contacts()) {
      if (AttachmentName.idOf(contact.initiator()).isEmpty()
          && !lists.isPass(volume.id(), contact.initiator())) {
        throw new Problem(
            409,
            "volume-in-use",
            "volume '"
                + volume.name()
                + "' is used by "
                + contact.initiator()
                + ", which has no attachment; log it out first");
      }
    }
  }

  private static Problem problem(Volume volume, AttachmentConflict conflict) {
    String state = "volume '" + volume.name() + "' is attached to host '" + conflict.holder() + "'";
    String detach = "'sandrift attachment delete " + volume.name() + " " + conflict.holder() + "'";
    return switch (conflict.reason()) {
      case OTHER_HOST ->
          new Problem(
              409,
              "attached-elsewhere",
              state + ", and can't be shared with it; " + detach + " shuts that host out");
      case DIFFERS ->
          new Problem(
              409,
              "attachment-differs",
              state + " with other properties; " + detach + " comes first");
      case DETACHING ->
          new Problem(
              409,
              "still-detaching",
              state + ", whose fence isn't confirmed; repeat " + detach + " first");
    };
  }

  private AttachmentView view(
      Volume volume, Attachment attachment, AttachmentView.@Nullable Contact contact) {
    return new AttachmentView(
        volume.name().value(),
        attachment.host(),
        OpenEnum.of(
            attachment.detaching()
                ? AttachmentView.State.DETACHING
                : AttachmentView.State.ATTACHED),
        attachment.exclusive(),
        attachment.readOnly(),
        attachment.created(),
        attachment.initiator(),
        volume.targetName(),
        /* lun= */ 0,
        AttachedHosts.wwid(volume.id()),
        volume.live().multipath(),
        attachment.sealedSecret() == null ? null : attachment.chapUser(),
        portals.now(),
        contact);
  }

  private AttachmentView.Contact contact(Attachment attachment, AttachedHosts.Survey survey) {
    List<Long> silences =
        survey.contacts().stream()
            .filter(contact -> contact.initiator().equals(attachment.initiator()))
            .map(AttachedHosts.Contact::silentMillis)
            .toList();
    if (silences.isEmpty()) {
      return new AttachmentView.Contact(0, null, null);
    }
    long millis = Collections.min(silences);
    return new AttachmentView.Contact(
        silences.size(),
        millis,
        clock.instant().minusMillis(millis).truncatedTo(ChronoUnit.MILLIS));
  }

  private static String host(Exchange exchange) {
    return exchange.path("host").toLowerCase(Locale.ROOT);
  }
}
