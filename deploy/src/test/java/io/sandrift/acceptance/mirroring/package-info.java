/** System tests of mirrors between two clusters. */
package io.sandrift.acceptance.mirroring;
