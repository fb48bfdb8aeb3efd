/** All logs of a broker: loading, placing, moving between directories, housekeeping. */
package io.regent.broker.log.manager;
