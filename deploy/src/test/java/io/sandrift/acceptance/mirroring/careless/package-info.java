/**
 * A seeded search in which a careless or hostile administrator runs two paired sites. It uses only
 * the commands, the admin API and iSCSI, and imports none of the server's classes. All of it runs
 * on the test's thread.
 */
package io.sandrift.acceptance.mirroring.careless;
