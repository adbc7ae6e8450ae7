/**
 * Decides whether answers, lookups, routes and backups are correct. The expected results come from
 * what the clients and Kea saw, and are computed without any production code.
 */
@NullMarked
package bindery.deploy.judge;

import org.jspecify.annotations.NullMarked;
