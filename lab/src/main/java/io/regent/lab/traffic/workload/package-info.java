/** {@code regent compare traffic --workload}: what requests cost the brokers, under a load that is too cheap to be the limit. */
package io.regent.lab.traffic.workload;
