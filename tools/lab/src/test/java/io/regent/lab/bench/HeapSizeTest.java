package io.regent.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapSizeTest {
    @ParameterizedTest
    @CsvSource({"4G,4G", "512m,512m", "1.5GiB,1572864k", "1024MB,1000000k", "1073741824,1048576k"})
    void aSizeBecomesOneThatTheJvmTakes(String typed, String option) {
        assertThat(new HeapSize().convert(typed)).isEqualTo(option);
    }
}
