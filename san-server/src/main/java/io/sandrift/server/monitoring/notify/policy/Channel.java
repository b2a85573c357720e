package io.sandrift.server.monitoring.notify.policy;

import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A destination for notifications: mail recipients or a webhook that receive alerts, a URL that
 * expects heartbeats, or a receiver of the audit log.
 *
 * @param destination what may be shown: the recipients, or a URL's scheme and host
 * @param sealedSecret the URL and its headers, or the mail server's password, encrypted; empty if
 *     there is none
 * @param authority PEM certificates that are trusted instead of the system's; may be empty
 * @param label names the cluster in messages
 * @param everySeconds the interval of a heartbeat; otherwise 0
 */
public record Channel(
    String name,
    Instant created,
    Kind kind,
    String destination,
    String sealedSecret,
    String authority,
    String label,
    boolean onlyCritical,
    Format format,
    long everySeconds,
    @Nullable Smtp smtp) {

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");
  private static final int MAX_LABEL_CHARACTERS = 60;

  public enum Kind {
    MAIL,
    WEBHOOK,
    HEARTBEAT,
    SYSLOG,
    AUDIT_WEBHOOK;

    /** Whether such a channel gets the audit log from every server, instead of notifications. */
    public boolean isForAudit() {
      return this == SYSLOG || this == AUDIT_WEBHOOK;
    }

    /** The formats that such a channel may have. */
    public List<Format> formats() {
      return switch (this) {
        case MAIL, HEARTBEAT -> List.of(Format.JSON);
        case WEBHOOK -> List.of(Format.JSON, Format.SLACK, Format.MATTERMOST, Format.TEAMS);
        case SYSLOG -> List.of(Format.JSON, Format.LINES);
        case AUDIT_WEBHOOK ->
            List.of(Format.JSON, Format.LINES, Format.OTLP, Format.SPLUNK, Format.ELASTIC);
      };
    }
  }

  /** What a webhook or a syslog receiver expects. */
  public enum Format {
    /** The server's own. For syslog, each message follows its length. */
    JSON,
    SLACK,
    MATTERMOST,
    TEAMS,
    /** One entry, or one syslog message, on each line. */
    LINES,
    OTLP,
    SPLUNK,
    ELASTIC
  }

  /** How the connection to a mail server is encrypted. */
  public enum Tls {
    STARTTLS,
    IMPLICIT,
    NONE
  }

  /**
   * @param user empty to send without logging in
   */
  public record Smtp(String host, int port, Tls tls, String user, String from, List<String> to) {}

  public Channel {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "a channel's name has 1 to 40 lower-case letters, digits and hyphens, such as ops-mail");
    }
    if (label.isBlank()
        || label.length() > MAX_LABEL_CHARACTERS
        || !ControlCharacters.escapeLine(label).equals(label)) {
      throw new IllegalArgumentException(
          "a label is one line of 1 to " + MAX_LABEL_CHARACTERS + " characters");
    }
  }

  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** Tells this channel from an earlier one of the same name. */
  public String id() {
    return name + "." + created.toEpochMilli();
  }

  boolean wants(Alert alert) {
    return kind != Kind.HEARTBEAT && (!onlyCritical || alert.severity().equals("critical"));
  }
}
