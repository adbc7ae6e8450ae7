/** Tests clusters that require mutual TLS. */
@NullMarked
package bindery.deploy.security;

import org.jspecify.annotations.NullMarked;
