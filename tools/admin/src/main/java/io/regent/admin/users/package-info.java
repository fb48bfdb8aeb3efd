/**
 * This package reads and changes SCRAM users, through brokers or in ZooKeeper.
 *
 * <p>Begin with {@code Users}.
 */
package io.regent.admin.users;
