package io.sandrift.volume.catalog;

import java.util.Locale;

/**
 * Whether the servers compress a volume's data. Relatives share it, since they share their data.
 */
public enum CompressionMode {
  OFF,

  /** Stripe units are compressed once nobody has written them for {@code store.cold-after}. */
  COLD;

  /** The property's name in JSON. */
  public static final String FIELD = "compression";

  /** Volumes with larger stripe units aren't compressed. */
  public static final int MAX_STRIPE_UNIT_BYTES = 1 << 20;

  public static CompressionMode of(LiveProperties volume) {
    return valueOf(volume.compression().toUpperCase(Locale.ROOT));
  }
}
