package io.sandrift.load;

import java.util.Map;
import java.util.TreeMap;

/** The longest names and labels that the product accepts, for tests {@link AtLimit at a limit}. */
public final class Longest {

  private Longest() {}

  /** A name of a volume, snapshot, server, user, mirror or site. Each number gives another. */
  public static String name(int number) {
    return padded("n" + number + "-", 63);
  }

  public static String initiator(int number) {
    return padded("iqn.2026-11.com.example:" + number + "-", 223);
  }

  /** Labels that take 2,048 bytes as JSON. */
  public static Map<String, String> labels() {
    Map<String, String> labels = new TreeMap<>();
    for (int i = 0; i < 8; i++) {
      labels.put("k" + i, "v".repeat(i == 0 ? 247 : 248));
    }
    return labels;
  }

  public static String padded(String beginning, int length) {
    return beginning + "x".repeat(length - beginning.length());
  }
}
