/** Years in the life of clusters with unequal servers, under the real rules of placement. */
package io.sandrift.volume.placement.uneven;
