package io.regent.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.regent.admin.common.CommandFailure;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.local.node.RegentJvm;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;

/** Runs the commands in the test's JVM, with streams of the test. Text stands for bytes: each character for one. */
public record Clients(String bootstrap) {

    public static Clients of(CommandCluster cluster) {
        return new Clients(
                Joiner.on(',').join((List<?>) cluster.clientSettings().get("bootstrap.servers")));
    }

    public Result run(String words) {
        return CommandCluster.runAsTyped(words + " -b " + bootstrap);
    }

    public Result produce(String input, String words) {
        return produce(new ByteArrayInputStream(input.getBytes(ISO_8859_1)), words);
    }

    public Result produce(InputStream input, String words) {
        return execute(new ProduceCommand(input), words);
    }

    public Result consume(String words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Result result = consume(out, words);
        return new Result(result.exitCode(), result.out() + out.toString(ISO_8859_1), result.err());
    }

    public Result consume(OutputStream out, String words) {
        return execute(
                new ConsumeCommand(() -> new RecordOutput(Channels.newChannel(out), CompletableFuture::new)), words);
    }

    private Result execute(Object command, String words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = new CommandLine(command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .setExecutionExceptionHandler((failure, line, parsed) -> {
                    assertThat(failure).isInstanceOf(CommandFailure.class);
                    line.getErr().println(failure.getMessage());
                    return 1;
                })
                .execute((words + " -b " + bootstrap).split(" "));
        return new Result(exitCode, out.toString(), err.toString());
    }

    /** A command as a process, without its standard error. */
    public Process start(List<String> jvm, String words) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=../../conf/logback.xml"));
        options.addAll(jvm);
        return new ProcessBuilder(RegentJvm.command(options, (words + " -b " + bootstrap).split(" ")))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
