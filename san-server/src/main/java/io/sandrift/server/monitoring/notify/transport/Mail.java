package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.server.monitoring.notify.policy.Channel;
import io.sandrift.server.monitoring.notify.policy.Delivery;
import io.sandrift.server.monitoring.notify.policy.Message;
import io.sandrift.volume.files.CertificateAuthorities;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.AddressException;
import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.UnsupportedEncodingException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a notification as plain-text mail over SMTP, and validates a mail channel's settings. With
 * TLS, the certificate and its name are checked, and TLS is required.
 */
public final class Mail {
  private static final Logger LOG = LoggerFactory.getLogger(Mail.class);
  private static final int MAX_RECIPIENTS = 20;
  private static final Pattern ADDRESS =
      Pattern.compile("[\\w.!#$%&'*+/=?^{|}~-]{1,64}@[A-Za-z0-9.-]{1,253}");

  /** A name in quotes may hold a separator. */
  private static final Pattern RECIPIENT = Pattern.compile("(?:\"[^\"]*+\"|[^,;])++");

  private Mail() {}

  /**
   * Checks a mail server's settings.
   *
   * @param server {@code HOST} or {@code HOST:PORT}, also after {@code smtp://} or {@code smtps://}
   * @param wanted null to go by the scheme and the port
   * @param recipients each may hold several, separated by commas or semicolons
   * @throws IllegalArgumentException naming what is wrong
   */
  public static Channel.Smtp smtp(
      String server,
      Channel.@Nullable Tls wanted,
      String user,
      String from,
      List<String> recipients) {
    Channel.Tls tls =
        wanted == null && server.strip().matches("(?i)smtps://.*") ? Channel.Tls.IMPLICIT : wanted;
    List<String> to =
        recipients.stream()
            .flatMap(text -> RECIPIENT.matcher(text).results())
            .map(found -> found.group().strip())
            .filter(text -> !text.isEmpty())
            .toList();
    Matcher address =
        Pattern.compile("(?i:smtps?://)?([\\w.-]+|\\[[0-9A-Fa-f:.]+])(?::([1-9][0-9]{0,4}))?/?")
            .matcher(server.strip());
    if (!address.matches()
        || (address.group(2) != null && Integer.parseInt(address.group(2)) > 0xffff)) {
      throw new IllegalArgumentException(
          "the mail server is no HOST or HOST:PORT, such as smtp.example.com:587");
    }
    int usual = tls == Channel.Tls.IMPLICIT ? 465 : tls == Channel.Tls.NONE ? 25 : 587;
    int port = address.group(2) == null ? usual : Integer.parseInt(address.group(2));
    if (tls == Channel.Tls.NONE && !user.isEmpty()) {
      throw new IllegalArgumentException(
          "without TLS the password could be read on the way; use TLS, or send without a user");
    }
    if (!ControlCharacters.escapeLine(user).equals(user) || user.length() > 320) {
      throw new IllegalArgumentException("the user is one line of at most 320 characters");
    }
    if (to.isEmpty() || to.size() > MAX_RECIPIENTS) {
      throw new IllegalArgumentException("a mail has 1 to " + MAX_RECIPIENTS + " recipients");
    }
    return new Channel.Smtp(
        address.group(1).replaceAll("[\\[\\]]", ""),
        port,
        tls != null ? tls : port == 465 ? Channel.Tls.IMPLICIT : Channel.Tls.STARTTLS,
        user,
        address(from).toString(),
        to.stream().map(each -> address(each).getAddress()).toList());
  }

  /** Reads {@code san@example.com} or {@code SAN <san@example.com>}. */
  private static InternetAddress address(String text) {
    try {
      InternetAddress parsed = new InternetAddress(text, true);
      if (ADDRESS.matcher(parsed.getAddress()).matches()
          && ControlCharacters.escapeLine(text).equals(text)
          && text.length() <= 400) {
        return new InternetAddress(parsed.getAddress(), parsed.getPersonal(), "UTF-8");
      }
    } catch (AddressException | UnsupportedEncodingException e) {
      // Refused below.
    }
    throw new IllegalArgumentException(
        "'"
            + ControlCharacters.escapeLine(Words.shortened(text, 60))
            + "' is no mail address, such as ops@example.com");
  }

  static void send(Channel channel, String password, Message message, ChannelTransport courier)
      throws DeliveryException {
    Duration timeout = courier.timeout();
    Channel.Smtp smtp = Objects.requireNonNull(channel.smtp());
    String place = "mail server " + smtp.host() + ":" + smtp.port();
    Session session = Session.getInstance(properties(smtp, channel.authority(), timeout));
    boolean isSent = false;
    try (Transport transport = session.getTransport("smtp")) {
      MimeMessage mail =
          compose(session, smtp, message, MessageText.of(message, channel.label(), courier));
      session.getProperties().put("mail.smtp.localhost", greeting(smtp));
      boolean logsIn = !smtp.user().isEmpty();
      transport.connect(
          smtp.host(), smtp.port(), logsIn ? smtp.user() : null, logsIn ? password : null);
      transport.sendMessage(mail, mail.getAllRecipients());
      isSent = true;
    } catch (IOException | UncheckedIOException e) {
      throw DeliveryException.ofConnection(place, e);
    } catch (AuthenticationFailedException e) {
      throw new DeliveryException(
          place + " refuses user '" + smtp.user() + "': " + reason(e, password));
    } catch (SendFailedException e) {
      // A repetition would send it again to the recipients that have it.
      if (e.getValidSentAddresses() == null
          || e.getValidSentAddresses().length == 0
          || message.opened().size() + message.ended().size() == 0) {
        throw refusal(place, e, password);
      }
      LOG.warn("Channel {}: {}", channel.name(), refusal(place, e, password).getMessage());
    } catch (MessagingException e) {
      if (!isSent) {
        throw e.getCause() instanceof IOException
            ? DeliveryException.ofConnection(place, e)
            : refusal(place, e, password);
      }
    }
  }

  private static DeliveryException refusal(
      String place, MessagingException failure, String password) {
    // The server has accepted the sender and some recipients, and then refused for good.
    boolean isOfText =
        failure instanceof SendFailedException sent
            && sent.getCause() == null
            && sent.getValidUnsentAddresses() != null
            && sent.getValidUnsentAddresses().length > 0
            && String.valueOf(sent.getMessage()).startsWith("5");
    return new DeliveryException(
        (isOfText ? Delivery.REFUSED : "") + place + " refuses: " + reason(failure, password));
  }

  private static String reason(MessagingException failure, String password) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    String words = String.valueOf(cause.getMessage()).strip();
    return password.isEmpty() ? words : words.replace(password, "(hidden)");
  }

  /** This machine's full name, or else its address in brackets (RFC 5321, 4.1.4). */
  private static String greeting(Channel.Smtp smtp) throws IOException {
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(InetAddress.getByName(smtp.host()), smtp.port()); // sends nothing
      InetAddress own = route.getLocalAddress();
      String name = own.getCanonicalHostName();
      String address = own.getHostAddress().replaceFirst("%.*", "");
      return name.matches("(?i)(?!localhost)[a-z0-9.-]+\\.[a-z][a-z0-9-]*")
          ? name
          : "[" + (address.contains(":") ? "IPv6:" : "") + address + "]";
    }
  }

  private static Properties properties(Channel.Smtp smtp, String authority, Duration timeout) {
    Properties properties = new Properties();
    for (String limit : List.of("connectiontimeout", "timeout")) {
      properties.put("mail.smtp." + limit, Long.toString(timeout.toMillis()));
    }
    String startsTls = Boolean.toString(smtp.tls() == Channel.Tls.STARTTLS);
    properties.put("mail.smtp.starttls.enable", startsTls);
    properties.put("mail.smtp.starttls.required", startsTls);
    properties.put("mail.smtp.ssl.enable", Boolean.toString(smtp.tls() == Channel.Tls.IMPLICIT));
    properties.put("mail.smtp.ssl.checkserveridentity", "true");
    properties.put(
        "mail.smtp.ssl.socketFactory",
        CertificateAuthorities.context(authority).getSocketFactory());
    properties.put("mail.smtp.socketFactory.fallback", "false");
    properties.put("mail.smtp.auth", Boolean.toString(!smtp.user().isEmpty()));
    properties.put("mail.smtp.sendpartial", "true");
    properties.put("mail.smtp.quitwait", "false");
    return properties;
  }

  private static MimeMessage compose(
      Session session, Channel.Smtp smtp, Message message, MessageText text)
      throws MessagingException {
    MimeMessage mail =
        new MimeMessage(session) {
          @Override
          protected void updateMessageID() throws MessagingException {
            setHeader(
                "Message-ID",
                "<" + message.id() + "@" + smtp.from().replaceAll("(?s).*@|>$", "") + ">");
          }
        };
    mail.setFrom(new InternetAddress(smtp.from()));
    mail.setRecipients(MimeMessage.RecipientType.TO, String.join(",", smtp.to()));
    // A reader would decode what looks like an encoded word (RFC 2047).
    mail.setSubject(text.subject().replace("=?", "= ?"), "UTF-8");
    mail.setHeader("Auto-Submitted", "auto-generated");
    mail.setText(text.body() + "\n", "UTF-8");
    mail.saveChanges();
    return mail;
  }
}
