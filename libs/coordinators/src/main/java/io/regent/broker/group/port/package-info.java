/** This package has the interfaces that the broker implements for the group coordinator. */
package io.regent.broker.group.port;
