package io.regent.view.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BeanNameTest {
    @Test
    void theNameIsThatOfTheJmxExportersConfigurations() {
        BeanName bean = BeanName.parse("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=orders");

        assertThat(bean.prefix()).isEqualTo("kafka_server_brokertopicmetrics_bytesinpersec");
        assertThat(bean.labels()).isEqualTo("{topic=\"orders\"}");
    }

    @Test
    void quotedPropertiesKeepTheirText() {
        BeanName bean =
                BeanName.parse("kafka.log:type=LogManager,name=LogDirectoryOffline,logDirectory=\"/data=1,\\\"x\\\"\"");

        assertThat(bean.labels()).isEqualTo("{log_directory=\"/data=1,\\\"x\\\"\"}");
    }
}
