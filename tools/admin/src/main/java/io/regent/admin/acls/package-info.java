/**
 * This package reads and changes the ACLs of a cluster, and explains their effects.
 *
 * <p>Begin with {@code Acls} and {@code Explanation}.
 */
package io.regent.admin.acls;
