package io.regent.zk.client;

import org.junit.jupiter.api.Tag;

@Tag("thorough")
class RealZkSessionTest extends ZkSessionContract {
    @Override
    ZkEnvironment open() {
        return new RealZkEnvironment();
    }
}
