package io.sandrift.volume.api.cluster;

import io.sandrift.volume.api.AnswerOf;
import java.util.List;

/**
 * Who may have stored the addresses of a server that is to be removed.
 *
 * @param warnings to be shown before the removal
 * @param notes to be shown after it
 */
@AnswerOf("GET /v1/servers/{id}/address-users")
public record AddressUsersView(List<String> warnings, List<String> notes) {}
