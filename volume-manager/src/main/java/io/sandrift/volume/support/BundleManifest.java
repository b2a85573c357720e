package io.sandrift.volume.support;

import java.time.Instant;
import java.util.List;

/**
 * The file {@code manifest.json} of a support bundle. A component is a JSON field, so it must never
 * be renamed.
 *
 * @param madeBy the server that collected the bundle
 * @param servers those whose reports it contains
 */
public record BundleManifest(
    Instant created, String madeBy, List<String> servers, List<MissingPart> missing) {

  /** A file or directory that the bundle lacks. */
  public record MissingPart(String part, String reason) {}
}
