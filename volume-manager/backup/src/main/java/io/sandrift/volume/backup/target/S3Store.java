package io.sandrift.volume.backup.target;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * An {@link ObjectStore} that keeps objects below a prefix of an S3 bucket. Apart from versions and
 * locks, it uses only what all stores have: signatures of version 4, and GET, HEAD, PUT, DELETE and
 * ListObjectsV2.
 */
final class S3Store implements VersionedStore {

  private static final String VERSION_ID = "x-amz-version-id";

  private final Client client;
  private final String endpoint;
  private final String bucket;
  private final String bucketPath;
  private final String prefix;
  private final S3Transport transport;
  private final ListedObjectCache listed = new ListedObjectCache();
  private final AtomicLong leastNanos = new AtomicLong();
  private volatile boolean keepsVersions;

  /**
   * @param bucketPath empty if the endpoint's host names the bucket
   * @param prefix empty, or ends in a slash
   */
  S3Store(
      String endpoint,
      String bucket,
      String bucketPath,
      String prefix,
      String region,
      String accessKeyId,
      String secretAccessKey,
      S3Transport transport) {
    this.endpoint = endpoint;
    this.bucket = bucket;
    this.bucketPath = bucketPath;
    this.prefix = prefix;
    this.transport = transport;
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
    listed.forget(name);
    return content(send(object(name)));
  }

  @Override
  public Optional<byte[]> getListed(String name) {
    return listed
        .get(name)
        .or(
            () -> {
              S3Response answer = send(object(name));
              Optional<byte[]> content = content(answer);
              content.ifPresent(bytes -> listed.keep(name, tag(answer.header("etag")), bytes));
              return content;
            });
  }

  private static String tag(String etag) {
    return etag.replaceFirst("^W/", "").replace("\"", "");
  }

  @Override
  public Optional<byte[]> read(Version version) {
    return content(send(object(version.name(), version.id())));
  }

  private Optional<byte[]> content(S3Response answer) {
    if (answer.isMissing()) {
      return Optional.empty();
    }
    noteVersions(successful(answer));
    return Optional.of(answer.content());
  }

  /** Not for the answer to a PUT: Garage and Cloudflare R2 name a version there, and keep none. */
  private void noteVersions(S3Response answer) {
    if (!List.of("", "null").contains(answer.header(VERSION_ID))) {
      keepsVersions = true;
    }
  }

  /** An answer to HEAD has no error code, so a refusal is left to the PUT that follows. */
  @Override
  public boolean exists(String name) {
    S3Response answer = send(object(name).method(HttpMethod.HEAD));
    return answer.status() != 404 && answer.status() != 403 && successful(answer).isSuccess();
  }

  @Override
  public void put(String name, byte[] content) {
    putVersion(name, content);
  }

  @Override
  public String putVersion(String name, byte[] content) {
    listed.forget(name);
    return successful(put(object(name), content)).header(VERSION_ID);
  }

  /** Where Object Lock applies, Amazon refuses a PUT without a checksum. All stores know MD5. */
  private S3Response put(Request request, byte[] content) {
    try {
      byte[] md5 = MessageDigest.getInstance("MD5").digest(content);
      request.header("Content-MD5", Base64.getEncoder().encodeToString(md5));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has MD5", e);
    }
    return send(request.method(HttpMethod.PUT).requestBody(content));
  }

  @Override
  public void delete(String name) {
    S3Response answer = delete(name, "");
    if (!answer.isMissing()) {
      successful(answer);
    }
  }

  @Override
  public boolean tryDelete(String name) {
    return isDeleted(delete(name, ""));
  }

  @Override
  public boolean erase(Version version) {
    return isDeleted(delete(version.name(), version.id()));
  }

  private S3Response delete(String name, String version) {
    listed.forget(name);
    S3Response answer = send(object(name, version).method(HttpMethod.DELETE));
    if (answer.isDeleteMarker()) {
      noteVersions(answer);
    }
    return answer;
  }

  private boolean isDeleted(S3Response answer) {
    return answer.isMissing() || (!answer.isForbidden() && successful(answer).isSuccess());
  }

  @Override
  public void lock(String name, String version, Instant until) {
    S3Response answer = retain(object(name, version), until);
    if (!answer.isForbidden()) {
      successful(answer);
      return;
    }
    // A lock can't be shortened, and that of a bucket's default may have the weaker mode.
    S3Response present = send(object(name, version).query("retention", ""));
    String date = present.isSuccess() ? present.element("RetainUntilDate") : "";
    boolean isLonger = !date.isEmpty() && !parsed(() -> Instant.parse(date)).isBefore(until);
    if (present.isSuccess() && present.element("Mode").equals("GOVERNANCE")) {
      successful(
          retain(object(name, version).header("x-amz-bypass-governance-retention", "true"), until));
    } else if (!isLonger) {
      successful(answer);
    }
  }

  private S3Response retain(Request request, Instant until) {
    String xml =
        "<Retention xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Mode>COMPLIANCE</Mode>"
            + "<RetainUntilDate>%s</RetainUntilDate></Retention>"
                .formatted(until.truncatedTo(ChronoUnit.SECONDS));
    return put(request.query("retention", ""), xml.getBytes(UTF_8));
  }

  @Override
  public Listing list(String start, String from) {
    Request request = listing(start).query("list-type", "2");
    XmlElement result = xml(from.isEmpty() ? request : request.query("continuation-token", from));
    return parsed(
        () -> {
          List<String> names = new ArrayList<>();
          for (XmlElement object : result.childrenWithName("Contents")) {
            String name = object.content("Key").substring(prefix.length());
            listed.listed(name, tag(text(object, "ETag")));
            names.add(name);
          }
          return new Listing(names, next(result, "NextContinuationToken"));
        });
  }

  @Override
  public Versions versions(String start, String from) {
    List<Version> found = new ArrayList<>();
    Cursor next = new Cursor(from, "");
    // Ceph's gateway begins with the marker's own key again.
    do {
      next = addVersions(found, start, next.name(), next.version());
    } while (!from.isEmpty() && next.name().equals(from));
    found.removeIf(version -> !from.isEmpty() && version.name().equals(from));
    String last = next.name();
    if (!last.isEmpty()) {
      // The part may end among an object's versions.
      found.removeIf(version -> version.name().equals(last));
    }
    List<Version> all = oldestFirst(found);
    all.addAll(last.isEmpty() ? List.of() : versionsOf(last));
    return new Versions(all, last);
  }

  @Override
  public List<Version> versionsOf(String name) {
    List<Version> found = new ArrayList<>();
    Cursor next = new Cursor("", "");
    do {
      next = addVersions(found, name, next.name(), next.version());
    } while (next.name().equals(name));
    found.removeIf(version -> !version.name().equals(name));
    return found.isEmpty() ? unlisted(name) : oldestFirst(found);
  }

  /** MinIO lists nothing in a folder while an object has the folder's name. */
  private List<Version> unlisted(String name) {
    S3Response latest = send(object(name).method(HttpMethod.HEAD));
    if (latest.isDeleteMarker()) {
      throw TargetException.refused(
          "the versions of '%s' are hidden: the store has some, and lists none; erase all versions of the object that has the name of their folder"
              .formatted(prefix + name));
    }
    if (latest.status() / 100 == 4 || successful(latest).header(VERSION_ID).isEmpty()) {
      return List.of();
    }
    Instant stored =
        parsed(() -> RFC_1123_DATE_TIME.parse(latest.header("last-modified"), Instant::from));
    return List.of(new Version(name, latest.header(VERSION_ID), stored, false));
  }

  @Override
  public boolean hasDeleteMarker(String name) {
    return send(object(name).method(HttpMethod.HEAD)).isDeleteMarker();
  }

  /** Stores list the newest first, which decides among equal times. */
  private static List<Version> oldestFirst(List<Version> listed) {
    List<Version> versions = new ArrayList<>(new LinkedHashSet<>(listed));
    Collections.reverse(versions);
    versions.sort(Comparator.comparing(Version::name).thenComparing(Version::stored));
    return versions;
  }

  private record Cursor(String name, String version) {}

  private Cursor addVersions(List<Version> found, String start, String name, String version) {
    // Without the encoding, a name with a control character would spoil the whole list.
    Request request = listing(start).query("versions", "").query("encoding-type", "url");
    request = name.isEmpty() ? request : request.query("key-marker", prefix + name);
    XmlElement result =
        xml(version.isEmpty() ? request : request.query("version-id-marker", version));
    UnaryOperator<String> nameOf =
        key ->
            (text(result, "EncodingType").equals("url") ? URLDecoder.decode(key, UTF_8) : key)
                .substring(prefix.length());
    return parsed(
        () -> {
          for (XmlElement entry : result.children()) {
            if (entry.name().equals("Version") || entry.name().equals("DeleteMarker")) {
              found.add(
                  new Version(
                      nameOf.apply(entry.content("Key")),
                      entry.content("VersionId"),
                      Instant.parse(entry.content("LastModified")),
                      entry.name().equals("DeleteMarker")));
            }
          }
          String key = next(result, "NextKeyMarker");
          // MinIO appends a note of its own to the name.
          return new Cursor(
              key.isEmpty() ? "" : nameOf.apply(key).replaceFirst("\\[minio_cache:[^\\[]*$", ""),
              text(result, "NextVersionIdMarker"));
        });
  }

  private Request listing(String start) {
    return client.path(bucketPath).query("prefix", prefix + start);
  }

  private XmlElement xml(Request request) {
    byte[] xml = successful(send(request)).content();
    return parsed(() -> XmlElement.parse(new String(xml, UTF_8)));
  }

  private <T> T parsed(Supplier<T> parse) {
    try {
      return parse.get();
    } catch (RuntimeException e) {
      throw TargetException.transientFailure(
          endpoint + " sent a list that can't be read; is it an S3 server?");
    }
  }

  private static String text(XmlElement parent, String name) {
    return parent.childrenWithName(name).isEmpty() ? "" : parent.content(name);
  }

  private static String next(XmlElement result, String name) {
    return result.content("IsTruncated").equals("false")
        ? ""
        : Optional.of(result.content(name)).filter(token -> !token.isEmpty()).orElseThrow();
  }

  @Override
  public Duration roundTrip() {
    return Duration.ofNanos(leastNanos.get());
  }

  @Override
  public String adviceOnVersions() {
    return keepsVersions
        ? ("bucket '%s' keeps versions, so deleting frees no space without a lifecycle rule that"
                + " expires noncurrent versions (NoncurrentVersionExpiration) and lone delete"
                + " markers (ExpiredObjectDeleteMarker); no rule may expire current versions")
            .formatted(bucket)
        : "";
  }

  private Request object(String name) {
    return bucketPath.isEmpty() ? client.path(prefix + name) : client.path(bucket, prefix + name);
  }

  private Request object(String name, String version) {
    return version.isEmpty() ? object(name) : object(name).query("versionId", version);
  }

  private S3Response send(Request request) {
    long began = System.nanoTime();
    try (ResponseInputStream stream = request.responseInputStream()) {
      S3Response answer =
          new S3Response(stream.statusCode(), stream.headers(), S3Transport.content(stream));
      long took = System.nanoTime() - began;
      leastNanos.updateAndGet(least -> least == 0 ? took : Math.min(least, took));
      return answer;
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
      } else if (cause instanceof IOException && cause.getMessage() != null) {
        reason = cause.getMessage();
      }
    }
    return TargetException.transientFailure(
        endpoint + transport.route() + " doesn't answer (" + reason + ")");
  }

  private S3Response successful(S3Response answer) {
    if (answer.isSuccess()) {
      return answer;
    }
    throw answer.failure(endpoint + transport.route(), bucket);
  }
}
