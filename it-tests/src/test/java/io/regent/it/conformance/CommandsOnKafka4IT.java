package io.regent.it.conformance;

import io.regent.it.fixtures.PeerProcess;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same commands and tools against Apache Kafka 4.4 in KRaft mode. */
@Tag("long")
class CommandsOnKafka4IT extends CommandsOnKafkaIT {
    private static final String PEER = "kafka-4";
    private static final String KEY = "consumer.session.timeout.ms";

    @Override
    UsersCluster startKafka() throws Exception {
        return UsersCluster.startWithKRaft(1, SETTINGS, PEER);
    }

    @Test
    @Override
    void groupsHaveSettingsFromKafka4On() throws Exception {
        regent("config set --group billing " + KEY + "=50s --execute");
        regent("config set --group billing " + KEY + "=55s");
        softly.assertThat(PeerProcess.java(
                                PEER,
                                GroupSetting.class.getName(),
                                address(),
                                fileOf("admin").toString())
                        .succeeded())
                .contains("value=50000, source=DYNAMIC_GROUP_CONFIG");
        softly.assertThat(regent("config describe --group billing")).contains("50000", "set for the group");

        regent("config delete --group billing " + KEY + " --execute");
        softly.assertThat(regent("config describe --group billing")).contains("No dynamic settings");
    }

    /** Prints the setting with the admin client of Kafka 4, since the tools of 3.9 cannot name a group. */
    public static final class GroupSetting {
        private GroupSetting() {}

        public static void main(String[] arguments) throws Exception {
            Properties settings = Utils.loadProps(arguments[1]);
            settings.setProperty("bootstrap.servers", arguments[0]);
            byte groupType = 32;
            var group = new ConfigResource(ConfigResource.Type.forId(groupType), "billing");
            try (Admin admin = Admin.create(settings)) {
                System.out.println(admin.describeConfigs(List.of(group))
                        .all()
                        .get()
                        .get(group)
                        .get(KEY));
            }
        }
    }
}
