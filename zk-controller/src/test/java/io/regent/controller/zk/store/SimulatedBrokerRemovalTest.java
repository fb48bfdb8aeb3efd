package io.regent.controller.zk.store;

import io.regent.zk.client.SimulatedZkEnvironment;
import io.regent.zk.client.ZkEnvironment;

class SimulatedBrokerRemovalTest extends BrokerRemovalContract {
    @Override
    ZkEnvironment open() {
        return new SimulatedZkEnvironment(3);
    }
}
