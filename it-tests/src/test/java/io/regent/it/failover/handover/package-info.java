/** Tests and measures what planned changes of leaders cost producers that write with {@code acks=1}. */
package io.regent.it.failover.handover;
