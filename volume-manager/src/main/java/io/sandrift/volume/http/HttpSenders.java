package io.sandrift.volume.http;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Map;

/**
 * Keeps a {@linkplain HttpSender#proxied sender} for each certificate authority, for callers whose
 * authority is a setting that may differ between requests. Safe for all threads.
 */
public final class HttpSenders {

  private static final int MAX_SENDERS = 32;

  private final Cache<String, HttpSender> byAuthority =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_SENDERS).build();
  private final Duration connectTimeout;
  private final Map<String, String> environment;

  public HttpSenders(Duration connectTimeout, Map<String, String> environment) {
    this.connectTimeout = connectTimeout;
    this.environment = environment;
  }

  /**
   * @param authority certificates in PEM; empty for those that Java trusts
   * @throws IllegalArgumentException if the authority is no certificate
   */
  public HttpSender trusting(String authority) {
    return byAuthority
        .asMap()
        .computeIfAbsent(authority, pem -> HttpSender.proxied(pem, connectTimeout, environment));
  }
}
