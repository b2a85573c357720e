/**
 * The logic of snapshot layers: what a view reads, where it writes, what may be dropped or merged.
 * Pure; the store does the I/O. Imports the lineage's views and nothing else.
 *
 * <p>A stripe unit is divided into <em>grains</em> of 64 KiB, a grain into 16 <em>blocks</em>. A
 * <em>layer</em> is what one branch changed in a unit between two snapshots; it has a
 * <em>patch</em> for each grain that it touches.
 *
 * <pre>
 *                  grain 0          grain 1          grain 2
 *   layer (0, 7)   ..##.... slot 9                   00000000         # held   0 zeroed
 *   layer (0, 3)   .###.... slot 4  ......## slot 5
 *   layer (0, 0)   ######## main    ######## main    ######## main
 * </pre>
 *
 * <p>A unit with data has a <em>main extent</em>: a slot of the unit's size. Each grain of the main
 * extent belongs to exactly one layer, at first to the one that wrote the unit first. Other patches
 * that hold blocks have a slot of 64 KiB each. A unit is <em>plain</em> when it has no layer but
 * (0, 0), all of it in the main extent; it then has no layer record.
 */
@NullMarked
package io.sandrift.server.store.layer;

import org.jspecify.annotations.NullMarked;
