package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * What a policy may use besides its parameters and the load.
 *
 * @param zones returns a server's zone, or the empty string for none
 * @param isStarved whether a server is starved of processor time. No session is moved to it,
 *     because its host would wait
 */
public record PolicyInputs(
    RandomGenerator random, Function<ServerId, String> zones, Predicate<ServerId> isStarved) {}
