package io.regent.zk.client;

class SimulatedZkSessionTest extends ZkSessionContract {
    @Override
    ZkEnvironment open() {
        return new SimulatedZkEnvironment(1);
    }
}
