package io.regent.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.regent.testing.ChildJvm;
import io.regent.testing.InvariantCheck;
import io.regent.testing.Violates;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class InvariantTest {

    @Test
    @Violates({"3 is below 2", "100% are done"})
    void onlyAFalseConditionThrows() {
        Invariant.check(true, "%s is below %s", 2, 3);

        assertThatThrownBy(() -> Invariant.check(false, "%s is below %s", 3, 2))
                .isInstanceOf(Invariant.Violation.class)
                .hasMessage("3 is below 2");
        assertThatThrownBy(() -> Invariant.holds(false, "100% are done")).hasMessage("100% are done");
    }

    @Test
    void aTestFailsUnlessItDeclaresExactlyItsViolations() {
        var results = new SummaryGeneratingListener();
        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectClass(Samples.class))
                                .configurationParameter("samples", "true")
                                .build(),
                        results);

        assertThat(results.getSummary().getTestsSucceededCount()).isEqualTo(2);
        assertThat(results.getSummary().getFailures())
                .extracting(failure -> failure.getTestIdentifier().getDisplayName())
                .containsExactlyInAnyOrder("undeclared()", "oneMore()", "missing()", "InvariantTest$Samples");
    }

    @Test
    void aChildJvmChecksAssertionsAndReportsItsViolations() throws Exception {
        new ProcessBuilder(ChildJvm.command(List.of(), Child.class))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();

        assertThat(InvariantCheck.take()).containsExactly("The child has arguments");
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) {
            assert Invariant.holds(arguments.length > 0, "The child has arguments");
        }
    }

    @EnabledIf("areRequested")
    static final class Samples {
        static boolean areRequested(ExtensionContext context) {
            return context.getConfigurationParameter("samples").isPresent();
        }

        private static void catchOnAnotherThread(String message) {
            CompletableFuture.runAsync(() -> Invariant.check(false, message))
                    .exceptionally(caught -> null)
                    .join();
        }

        @Test
        void sound() {}

        @Test
        void undeclared() {
            catchOnAnotherThread("first");
        }

        @Test
        @Violates("first")
        void declared() {
            catchOnAnotherThread("the first\nof two lines");
        }

        @Test
        @Violates("first")
        void oneMore() {
            catchOnAnotherThread("first");
            catchOnAnotherThread("second");
        }

        @Test
        @Violates("first")
        void missing() {}

        @AfterAll
        static void violateAfterTheLastTest() {
            catchOnAnotherThread("last");
        }
    }
}
