/** System tests of building and maintaining a cluster. */
package io.sandrift.acceptance.cluster;
