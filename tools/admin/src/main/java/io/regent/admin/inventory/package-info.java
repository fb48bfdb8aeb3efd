/** Lists the nodes and the clients of a cluster. */
package io.regent.admin.inventory;
