package io.sandrift.volume.api.notify;

import java.util.List;

/**
 * The silences that haven't ended.
 *
 * @param alertNames the alerts that this version knows
 */
public record SilenceList(List<SilenceView> silences, List<String> alertNames) {}
