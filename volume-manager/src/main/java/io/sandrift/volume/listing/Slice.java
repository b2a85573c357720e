package io.sandrift.volume.listing;

import java.util.List;

/**
 * One page of a list.
 *
 * @param next the cursor of the page after it; empty on the last
 */
public record Slice<T>(List<T> elements, String next) {}
