package io.sandrift.volume.api.sso;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the valid sign-ins, by name.
 *
 * @param total how many there are on all pages
 * @param next where the next page begins; absent on the last
 */
public record SignInList(List<SignInView> signIns, int total, @Nullable String next) {}
