package io.sandrift.volume.backup.target;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Objects below a prefix of an S3 bucket. It uses only what all stores have: addresses with the
 * bucket in the path, signatures of version 4, and GET, HEAD, PUT, DELETE and ListObjectsV2.
 */
final class S3Store implements ObjectStore {

  private static final Pattern ERROR_CODE = Pattern.compile("<Code>([\\w.]{1,64})</Code>");
  private static final Pattern FULL =
      Pattern.compile("Quota|StorageFull|InsufficientCapacity|cap_exceeded");

  private final Client client;
  private final String endpoint;
  private final String bucket;
  private final String prefix;

  private record Answer(int status, byte[] content) {

    boolean isSuccess() {
      return status / 100 == 2;
    }

    String code() {
      Matcher code = ERROR_CODE.matcher(new String(content, UTF_8));
      return code.find() ? code.group(1) : "";
    }
  }

  /**
   * @param prefix empty, or ends in a slash
   */
  S3Store(
      String endpoint,
      String bucket,
      String prefix,
      String region,
      String accessKeyId,
      String secretAccessKey,
      S3Transport transport) {
    this.endpoint = endpoint;
    this.bucket = bucket;
    this.prefix = prefix;
    // The signature covers the Host header, in which Java leaves out a scheme's usual port.
    String base = endpoint.replaceFirst("^(https://.*):443$|^(http://.*):80$", "$1$2");
    this.client =
        Client.s3()
            .region(region)
            .accessKey(accessKeyId)
            .secretKey(secretAccessKey)
            .baseUrlFactory((service, anyRegion) -> base)
            .httpClient(transport)
            .retryMaxAttempts(1)
            .build();
  }

  @Override
  public Optional<byte[]> get(String name) {
    Answer answer = send(object(name));
    // A bare 404 may be a proxy's, and must not pass for a missing object.
    return answer.status() == 404 && answer.code().equals("NoSuchKey")
        ? Optional.empty()
        : Optional.of(successful(answer).content());
  }

  /** An answer to HEAD has no error code, so a refusal is left to the PUT that follows. */
  @Override
  public boolean exists(String name) {
    Answer answer = send(object(name).method(HttpMethod.HEAD));
    return answer.status() != 404 && answer.status() != 403 && successful(answer).isSuccess();
  }

  @Override
  public void put(String name, byte[] content) {
    successful(send(object(name).method(HttpMethod.PUT).requestBody(content)));
  }

  @Override
  public void delete(String name) {
    Answer answer = send(object(name).method(HttpMethod.DELETE));
    if (!answer.code().equals("NoSuchKey")) {
      successful(answer);
    }
  }

  @Override
  public Listing list(String start, String from) {
    Request request = client.path(bucket).query("list-type", "2").query("prefix", prefix + start);
    byte[] xml =
        successful(send(from.isEmpty() ? request : request.query("continuation-token", from)))
            .content();
    try {
      XmlElement result = XmlElement.parse(new String(xml, UTF_8));
      return new Listing(
          result.childrenWithName("Contents").stream()
              .map(object -> object.content("Key").substring(prefix.length()))
              .toList(),
          result.content("IsTruncated").equals("false") ? "" : continuation(result));
    } catch (RuntimeException e) {
      throw TargetException.away(endpoint + " sent a list that can't be read; is it an S3 server?");
    }
  }

  private static String continuation(XmlElement result) {
    return Optional.of(result.content("NextContinuationToken"))
        .filter(token -> !token.isEmpty())
        .orElseThrow();
  }

  private Request object(String name) {
    return client.path(bucket, prefix + name);
  }

  private Answer send(Request request) {
    try (ResponseInputStream answer = request.responseInputStream()) {
      return new Answer(answer.statusCode(), S3Transport.content(answer));
    } catch (IOException | RuntimeException e) {
      throw unreachable(e);
    }
  }

  private TargetException unreachable(Exception failure) {
    String reason = "the connection failed";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException) {
        return TargetException.refused(
            "the certificate of %s isn't accepted (%s); name its authority with --endpoint-ca-file"
                .formatted(endpoint, cause.getMessage()));
      } else if (cause instanceof java.nio.channels.UnresolvedAddressException) {
        reason = "its name is unknown";
      } else if (cause instanceof IOException && cause.getMessage() != null) {
        reason = cause.getMessage();
      }
    }
    return TargetException.away(endpoint + " doesn't answer (" + reason + ")");
  }

  private Answer successful(Answer answer) {
    if (answer.isSuccess()) {
      return answer;
    }
    int status = answer.status();
    String code = answer.code();
    String told = (endpoint + " answered " + status + " " + code).strip();
    if (status == 507 || FULL.matcher(code).find()) {
      throw TargetException.refused(
          "bucket '" + bucket + "' is full (" + told + "); delete backups, or give it more space");
    }
    if (status == 500) {
      // SeaweedFS has no other answer for a bucket that is over its quota.
      throw TargetException.away(
          told + "; is bucket '" + bucket + "' full? The S3 server's log tells");
    }
    if (status >= 500 || status == 408 || status == 429 || isCutShort(code)) {
      throw TargetException.away(told);
    }
    throw TargetException.refused(cause(status, code) + " (" + told + ")");
  }

  private static boolean isCutShort(String code) {
    return Set.of("RequestTimeout", "IncompleteBody", "XAmzContentSHA256Mismatch", "BadDigest")
        .contains(code);
  }

  private String cause(int status, String code) {
    return switch (code) {
      case "NoSuchBucket" -> "there is no bucket '" + bucket + "'; create it first";
      case "InvalidAccessKeyId" -> "the credentials are wrong: the access key is unknown";
      case "SignatureDoesNotMatch" -> "the credentials are wrong: the secret key doesn't match";
      case "AccessDenied" -> "the credentials don't allow this in bucket '" + bucket + "'";
      case "RequestTimeTooSkewed" -> "this server's clock differs too much from the S3 server's";
      case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion" ->
          "bucket '" + bucket + "' is in another region; name it with --region";
      default -> status == 403 ? "access is refused; check the credentials" : "check the endpoint";
    };
  }
}
