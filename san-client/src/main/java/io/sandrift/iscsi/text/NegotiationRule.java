package io.sandrift.iscsi.text;

import java.util.Arrays;
import java.util.List;

/**
 * Computes the agreed value of an iSCSI session parameter from one side's offer and the other
 * side's preference, by the negotiation rules of RFC 7143 clause 6.2.
 */
final class NegotiationRule {

  private static final String YES = "Yes";
  private static final String NO = "No";

  private NegotiationRule() {}

  /**
   * Returns the answer to an offer: the agreed value, or {@link TextKey#REJECT}.
   *
   * @param offered the other side's value, not validated
   * @param ours this side's preferred value, well formed
   */
  static String answer(TextKey key, String offered, String ours) {
    try {
      return switch (key.rule()) {
        case LIST -> firstCommon(list(offered), list(ours));
        case BOOLEAN_AND -> yes(key, offered) && yes(key, ours) ? YES : NO;
        case BOOLEAN_OR -> yes(key, offered) || yes(key, ours) ? YES : NO;
        case MINIMUM -> Integer.toString(Math.min(key.parseNumber(offered), key.parseNumber(ours)));
        case MAXIMUM -> Integer.toString(Math.max(key.parseNumber(offered), key.parseNumber(ours)));
        case OBSOLETE -> TextKey.REJECT;
        case DECLARATION, SECURITY ->
            throw new IllegalArgumentException(key.wireName() + " has no answer");
      };
    } catch (MalformedTextException e) {
      // Clause 6.2.2: an inadmissible offer may be answered with Reject, and the key keeps
      // its value.
      return TextKey.REJECT;
    }
  }

  /**
   * Checks that an answer is valid for this side's offer.
   *
   * @param answered the other side's value; may be anything but a refusal
   * @throws MalformedTextException if the answer isn't valid for the offer
   */
  static void check(TextKey key, String offered, String answered) throws MalformedTextException {
    boolean follows =
        switch (key.rule()) {
          case LIST -> list(offered).contains(answered);
          case BOOLEAN_AND -> !yes(key, answered) || yes(key, offered);
          case BOOLEAN_OR -> yes(key, answered) || !yes(key, offered);
          case MINIMUM -> key.parseNumber(answered) <= key.parseNumber(offered);
          case MAXIMUM -> key.parseNumber(answered) >= key.parseNumber(offered);
          case OBSOLETE, DECLARATION, SECURITY -> false;
        };
    if (!follows) {
      throw MalformedTextException.value(
          key.wireName(), answered, "an answer to the offer \"" + offered + "\"");
    }
  }

  private static String firstCommon(List<String> offered, List<String> ours) {
    for (String value : offered) {
      if (ours.contains(value)) {
        return value;
      }
    }
    return TextKey.REJECT;
  }

  private static List<String> list(String value) {
    return Arrays.asList(value.split(",", -1));
  }

  private static boolean yes(TextKey key, String value) throws MalformedTextException {
    if (value.equals(YES)) {
      return true;
    }
    if (value.equals(NO)) {
      return false;
    }
    throw MalformedTextException.value(key.wireName(), value, "Yes or No");
  }
}
