package io.regent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RegentCommandTest {
    @Test
    void forAServerOnlyItsOwnCommandIsLoaded() {
        assertThat(RegentCommand.subcommands(new String[] {"broker", "--help"}))
                .singleElement()
                .isInstanceOf(BrokerCommand.class);
        assertThat(RegentCommand.subcommands(new String[] {"brokr"})).hasSameSizeAs(RegentCommand.subcommands());
    }
}
