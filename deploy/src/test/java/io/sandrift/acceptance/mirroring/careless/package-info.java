/**
 * A seeded search in which a careless or hostile administrator runs two paired sites. It uses only
 * the commands, the admin API and iSCSI, and imports none of the server's classes. All of it runs
 * on the test's thread.
 *
 * <p>The sites are single servers, and the search checks three rules:
 *
 * <ol>
 *   <li>Data that a standby held stay in an open volume, a snapshot or the trash for the promised
 *       time, unless its own administrator deletes them. The only copy of an emptied mirror, and
 *       data that a restored source has lost, stay without a time limit.
 *   <li>Whenever a site says {@code ok}, a forced promotion opens every chosen volume under its
 *       name, with recent data, with its multipath and protection, for the right hosts, and no more
 *       open than its source.
 *   <li>After the faults, the commands that the status advises lead back to {@code ok}. The search
 *       reads them from the advice's text, so quote each as {@code 'sandrift ...'}, and name its
 *       site.
 * </ol>
 *
 * <p>A seed makes 48 steps by default, and takes two to three minutes. It prints its counts, and
 * reports every kind of violation that it met. The {@code steps.log} of a failed seed lists each
 * command, and marks each {@code VIOLATION}.
 */
package io.sandrift.acceptance.mirroring.careless;
