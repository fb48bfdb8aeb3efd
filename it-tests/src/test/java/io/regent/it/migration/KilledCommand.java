package io.regent.it.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.BreakpointRequest;
import io.regent.it.fixtures.ItCluster;
import io.regent.testing.TestPorts;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Kills a JVM between two of its changes to files. A breakpoint makes the moment exact, so the product needs no hook
 * for it.
 */
final class KilledCommand {
    private KilledCommand() {}

    /**
     * Runs a command until it is about to rename a file for the n-th time, and then sends SIGKILL. Fails if it ends
     * earlier.
     */
    static void beforeRename(int n, List<String> command) throws Exception {
        ListeningConnector connector = Bootstrap.virtualMachineManager().listeningConnectors().stream()
                .filter(each -> each.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        int port = TestPorts.next();
        arguments.get("localAddress").setValue("127.0.0.1");
        arguments.get("port").setValue(Integer.toString(port));
        arguments.get("timeout").setValue(Long.toString(ItCluster.TIMEOUT.toMillis()));
        connector.startListening(arguments);
        List<String> debugged = new ArrayList<>(command);
        debugged.add(1, "-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:" + port);
        Process process = new ProcessBuilder(debugged)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            runToRename(connector.accept(arguments), n);
        } finally {
            process.destroyForcibly().waitFor();
            connector.stopListening(arguments);
        }
    }

    private static void runToRename(VirtualMachine vm, int n) throws InterruptedException {
        var loading = vm.eventRequestManager().createClassPrepareRequest();
        loading.addClassFilter(Files.class.getName());
        loading.enable();
        EventSet events = next(vm);
        while (vm.classesByName(Files.class.getName()).isEmpty()) {
            events.resume();
            events = next(vm);
        }
        BreakpointRequest rename = vm.eventRequestManager()
                .createBreakpointRequest(vm.classesByName(Files.class.getName())
                        .getFirst()
                        .methodsByName("move")
                        .getFirst()
                        .location());
        rename.addCountFilter(n);
        rename.enable();
        events.resume();
        assertThat(next(vm)).as("rename number " + n).hasOnlyElementsOfType(BreakpointEvent.class);
    }

    private static EventSet next(VirtualMachine vm) throws InterruptedException {
        return Objects.requireNonNull(vm.eventQueue().remove(ItCluster.TIMEOUT.toMillis()), "the command hangs");
    }
}
