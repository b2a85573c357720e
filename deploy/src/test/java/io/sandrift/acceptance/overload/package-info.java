/** System tests of servers that lack processor time, pause, or get too much work at once. */
package io.sandrift.acceptance.overload;
