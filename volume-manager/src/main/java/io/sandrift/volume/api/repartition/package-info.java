/**
 * The answers of {@code /v1/repartition}, and the load of a volume's partitions. They may import
 * the values of {@code repartition}.
 */
@NullMarked
package io.sandrift.volume.api.repartition;

import org.jspecify.annotations.NullMarked;
