package io.sandrift.volume.api.cluster;

import java.util.List;

/**
 * Who may have stored the addresses of a server that is to be removed.
 *
 * @param warnings to be shown before the removal
 * @param notes what to change in other programs
 */
public record AddressUsersView(List<String> warnings, List<String> notes) {}
