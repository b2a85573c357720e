package io.sandrift.volume.api.users;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the users, by name.
 *
 * @param total how many there are on all pages
 * @param next where the next page begins; absent on the last
 */
public record UserList(List<UserView> users, int total, @Nullable String next) {}
