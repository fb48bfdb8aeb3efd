package io.regent.admin.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.Finding.Level;
import org.junit.jupiter.api.Test;

class MappingChecksTest {
    @Test
    void theLimitIsNamedAndBecomesAWarningOnceHalfOfItIsNeeded() {
        assertThat(MappingChecks.judge(65_530, 0).message()).contains("vm.max_map_count is 65530");
        assertThat(MappingChecks.judge(65_530, 16_000).level()).isEqualTo(Level.INFO);
        assertThat(MappingChecks.judge(65_530, 17_000).level()).isEqualTo(Level.WARNING);
    }

    @Test
    void aHigherLimitIsAdvisedOnlyWithTheWarning() {
        assertThat(MappingChecks.judge(65_530, 0).remedy()).isEmpty();
        assertThat(MappingChecks.judge(65_530, 17_000).remedy()).contains("vm.max_map_count=262144");
    }
}
