package io.sandrift.volume.backup.target;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a backup target, an S3 bucket or a directory, from which its {@link ObjectStore}
 * is opened. It holds no secret.
 *
 * @param url {@code s3://BUCKET/PREFIX} or {@code file:///DIRECTORY}
 * @param endpoint the S3 server's URL; empty for a directory, and for Amazon's S3
 * @param region of the bucket; empty for us-east-1
 * @param authority PEM certificates to trust in place of Java's; may be empty
 * @param bucketInHost whether requests name the bucket in the host, and not in the path
 */
public record TargetLocation(
    String url, String endpoint, String region, String authority, boolean bucketInHost) {

  private static final String FILE = "file://";
  private static final Pattern S3 =
      Pattern.compile("s3://([a-zA-Z0-9][a-zA-Z0-9._-]{1,254})((?:/[a-zA-Z0-9_][a-zA-Z0-9._-]*)*)");
  private static final Pattern ENDPOINT =
      Pattern.compile("https?://([a-zA-Z0-9.-]+|\\[[0-9a-fA-F:]+])(:[0-9]{1,5})?");
  private static final int MAX_URL_CHARACTERS = 500;

  /**
   * @throws IllegalArgumentException if no target can be there
   */
  public TargetLocation {
    if (url.length() > MAX_URL_CHARACTERS) {
      throw new IllegalArgumentException("a URL has at most " + MAX_URL_CHARACTERS + " characters");
    }
    url = url.replaceFirst("^(file:)?/(?!/)", FILE + "/").replaceFirst("/+$", "");
    endpoint = endpoint.replaceFirst("/+$", "");
    if (url.startsWith(FILE + "/")) {
      url = FILE + Path.of(url.substring(FILE.length())).normalize();
      if (!(endpoint + region + authority).isEmpty()) {
        throw new IllegalArgumentException("a directory has no endpoint, region or authority");
      }
    } else if (!S3.matcher(url).matches()) {
      throw new IllegalArgumentException(
          "the URL is neither s3://BUCKET/PREFIX nor a directory's absolute path; a prefix has letters, digits,"
              + " dots, hyphens, underscores and slashes");
    }
    if (!endpoint.isEmpty() && !ENDPOINT.matcher(endpoint).matches()) {
      throw new IllegalArgumentException(
          "the endpoint is not https://HOST[:PORT] or http://HOST[:PORT], without a user or a path");
    }
    if (!region.matches("[a-zA-Z0-9_-]{0,63}")) {
      throw new IllegalArgumentException("the region is not a name such as eu-central-1");
    }
  }

  public TargetLocation(String url, String endpoint, String region, String authority) {
    this(url, endpoint, region, authority, false);
  }

  /**
   * This place, addressed as its store wants it: with the bucket in the path, or else in the host.
   * Blocks. If neither works, the next request tells why.
   */
  public TargetLocation addressed(String accessKeyId, String secretAccessKey) {
    return addressed(accessKeyId, secretAccessKey, System.getenv());
  }

  TargetLocation addressed(String accessKeyId, String secretAccessKey, Map<String, String> env) {
    TargetLocation byHost = new TargetLocation(url, endpoint, region, authority, true);
    if (endpoint.isEmpty() || endpoint.matches("https?://([0-9.:]+|\\[.*)")) {
      return this;
    }
    for (TargetLocation way : List.of(this, byHost)) {
      try {
        way.open(accessKeyId, secretAccessKey, env).list("backups/-", "");
        return way;
      } catch (TargetException e) {
        // The other way may work.
      }
    }
    return this;
  }

  public boolean needsCredentials() {
    return !url.startsWith(FILE);
  }

  /**
   * Prepares access, without contacting the target. A directory ignores the credentials.
   *
   * @throws IllegalArgumentException if the authority is no certificate
   */
  public ObjectStore open(String accessKeyId, String secretAccessKey) {
    return open(accessKeyId, secretAccessKey, System.getenv());
  }

  ObjectStore open(String accessKeyId, String secretAccessKey, Map<String, String> environment) {
    Matcher s3 = S3.matcher(url);
    if (!s3.matches()) {
      return new DirectoryStore(Path.of(url.substring(FILE.length())));
    }
    String signedRegion = region.isEmpty() ? "us-east-1" : region;
    String bucket = s3.group(1);
    String server = endpoint.isEmpty() ? "https://s3." + signedRegion + ".amazonaws.com" : endpoint;
    if (bucketInHost && !server.contains("://" + bucket + ".")) {
      server = server.replace("://", "://" + bucket + ".");
    }
    return new S3Store(
        server,
        bucket,
        bucketInHost ? "" : bucket,
        s3.group(2).isEmpty() ? "" : s3.group(2).substring(1) + "/",
        signedRegion,
        accessKeyId,
        secretAccessKey,
        new S3Transport(URI.create(server), authority, environment));
  }
}
