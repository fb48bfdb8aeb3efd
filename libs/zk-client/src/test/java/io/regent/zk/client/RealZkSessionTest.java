package io.regent.zk.client;

class RealZkSessionTest extends ZkSessionContract {
    @Override
    ZkEnvironment open() {
        return new RealZkEnvironment();
    }
}
