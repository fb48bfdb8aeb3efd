/**
 * This package defines {@code regent acl}.
 *
 * <p>Begin with {@code AclCommand}.
 */
package io.regent.cli.acl;
