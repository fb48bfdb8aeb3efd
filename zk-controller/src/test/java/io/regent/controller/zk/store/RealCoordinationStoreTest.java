package io.regent.controller.zk.store;

import io.regent.zk.client.RealZkEnvironment;
import io.regent.zk.client.ZkEnvironment;
import org.junit.jupiter.api.Tag;

@Tag("thorough")
class RealCoordinationStoreTest extends CoordinationStoreContract {
    @Override
    ZkEnvironment open() {
        return new RealZkEnvironment();
    }
}
