package io.sandrift.volume.backup.target;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP response of an S3 server. It translates a failure into a transient or permanent {@link
 * TargetException} with advice for the user.
 */
record S3Response(int status, Map<String, List<String>> headers, byte[] content) {

  private static final Pattern FULL =
      Pattern.compile("Quota|StorageFull|InsufficientCapacity|cap_exceeded");

  /** Garage and Backblaze answer AccessDenied for a full bucket, and say why only in the text. */
  private static final Pattern FULL_IN_TEXT = Pattern.compile("(?i)quota|storage cap");

  private static final Set<String> CUT_SHORT =
      Set.of("RequestTimeout", "IncompleteBody", "XAmzContentSHA256Mismatch", "BadDigest");

  boolean isSuccess() {
    return status / 100 == 2;
  }

  /** A bare 404 may be a proxy's, and must not pass for a missing object. */
  boolean isMissing() {
    return status == 404 && Set.of("NoSuchKey", "NoSuchVersion").contains(code());
  }

  /** Whether the credentials or a lock forbid the request. MinIO answers 400 for a lock. */
  boolean isForbidden() {
    return !isSuccess()
        && Set.of("AccessDenied", "InvalidRequest", "ObjectLocked").contains(code());
  }

  boolean isDeleteMarker() {
    return header("x-amz-delete-marker").equals("true");
  }

  String header(String name) {
    return String.join(",", headers.getOrDefault(name, List.of()));
  }

  /** The text of the first element of that name; empty if there is none. */
  String element(String name) {
    Matcher found = Pattern.compile("<" + name + ">([^<]*)</").matcher(new String(content, UTF_8));
    return found.find() ? found.group(1) : "";
  }

  private String code() {
    return Words.shortened(element("Code"), 64);
  }

  /** The store's own words. A proxy's answer has no elements, or those of a web page. */
  private String message() {
    String text =
        code().isEmpty()
            ? new String(content, UTF_8).replaceAll("<[^<>]*>", " ")
            : element("Message");
    text = text.replaceAll("&(#39|apos|#34|quot);", "'").replace("&amp;", "&");
    return Words.shortened(text.replaceAll("\\s+", " ").strip(), 250);
  }

  TargetException failure(String endpoint, String bucket) {
    String message = message();
    String told =
        ControlCharacters.escapeLine(
            (endpoint + " answered " + status + " " + code()).strip()
                + (message.isEmpty() ? "" : ": " + message));
    if (status == 507
        || FULL.matcher(code()).find()
        || (status == 403 && FULL_IN_TEXT.matcher(message).find())) {
      return TargetException.refused(
          "bucket '" + bucket + "' is full (" + told + "); delete backups, or give it more space");
    }
    if (status == 500) {
      // SeaweedFS has no other answer for a bucket that is over its quota.
      return TargetException.transientFailure(
          told + "; is bucket '" + bucket + "' full? The S3 server's log tells");
    }
    return status > 501 || status == 408 || status == 429 || CUT_SHORT.contains(code())
        ? TargetException.transientFailure(told)
        : TargetException.refused(cause(bucket) + " (" + told + ")");
  }

  private String cause(String bucket) {
    return switch (code()) {
      case "NoSuchBucket" -> "there is no bucket '" + bucket + "'; create it first";
      case "InvalidAccessKeyId" -> "the credentials are wrong: the access key is unknown";
      case "SignatureDoesNotMatch" -> "the credentials are wrong: the secret key doesn't match";
      case "AccessDenied" -> "the credentials don't allow this in bucket '" + bucket + "'";
      case "RequestTimeTooSkewed" -> "this server's clock differs too much from the S3 server's";
      case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion" ->
          "bucket '" + bucket + "' is in another region; name it with --region";
      case "InvalidRequest", "NotImplemented" -> "the store refuses the request";
      default ->
          switch (status) {
            case 403 -> "access is refused; check the credentials";
            case 407 -> "the proxy wants a user and a password in the server's HTTPS_PROXY";
            default -> "check the endpoint";
          };
    };
  }
}
