package io.regent.metadata.znode;

import java.nio.charset.StandardCharsets;

/**
 * {@code /regent/commits}, persistent. Each transaction of a Regent controller's commits raises its
 * {@code dataVersion}, so the controller can read how many have taken effect. The data names the term that wrote last,
 * and is only compared.
 */
public final class CommitCountZnode {

    public static final String PATH = "/regent/commits";

    private CommitCountZnode() {}

    /** @param epochVersion the {@code dataVersion} of {@code /controller_epoch} during the term */
    public static byte[] encode(int controllerEpoch, int epochVersion) {
        return ("{\"controller_epoch\":" + controllerEpoch + ",\"epoch_version\":" + epochVersion + "}")
                .getBytes(StandardCharsets.UTF_8);
    }
}
