/** A drill's transactional load: orders are read from one topic, and carried out as transfers between the partitions of another. */
package io.regent.lab.drill.transfer;
