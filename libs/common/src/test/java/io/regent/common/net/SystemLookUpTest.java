package io.regent.common.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemLookUpTest {

    @TempDir
    private Path dir;

    /** An application's own provider. Its name has another address at each look-up. */
    public static final class MovingName extends InetAddressResolverProvider {
        @Override
        public String name() {
            return "moving";
        }

        @Override
        public InetAddressResolver get(Configuration configuration) {
            AtomicInteger lookUps = new AtomicInteger();
            return new InetAddressResolver() {
                @Override
                public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
                    int number = host.equals("pod.test") ? lookUps.incrementAndGet() : 1;
                    return Stream.of(InetAddress.getByAddress(host, new byte[] {127, 0, 0, (byte) number}));
                }

                @Override
                public String lookupByAddress(byte[] address) throws UnknownHostException {
                    throw new UnknownHostException();
                }
            };
        }
    }

    /** Looks the name up as Regent and as the application do, in turns, and writes the addresses to a file. */
    public static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Files.write(
                    Path.of(arguments[0]),
                    Stream.of(
                                    SystemLookUp.addressesOf("pod.test").getFirst(),
                                    InetAddress.getAllByName("pod.test")[0],
                                    SystemLookUp.addressesOf("pod.test").getFirst(),
                                    InetAddress.getAllByName("pod.test")[0])
                            .map(InetAddress::getHostAddress)
                            .toList());
        }
    }

    private List<String> runApplication(boolean ownProviderFirst) throws Exception {
        Path own = dir.resolve("classes");
        Files.writeString(
                Files.createDirectories(own.resolve("META-INF/services"))
                        .resolve(InetAddressResolverProvider.class.getName()),
                MovingName.class.getName());
        String others = System.getProperty("java.class.path");
        Path result = dir.resolve("result");
        Path log = dir.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dsun.net.inetaddr.ttl=600",
                        "-cp",
                        ownProviderFirst ? own + File.pathSeparator + others : others + File.pathSeparator + own,
                        Application.class.getName(),
                        result.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(100, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(result);
    }

    @Test
    void regentSeesANewAddressWhileTheApplicationKeepsItsProviderAndItsCache() throws Exception {
        assertThat(runApplication(false)).containsExactly("127.0.0.1", "127.0.0.1", "127.0.0.2", "127.0.0.1");
    }

    @Test
    void behindAnotherProviderRegentUsesTheCacheOfTheJdk() throws Exception {
        assertThat(runApplication(true)).containsExactly("127.0.0.1", "127.0.0.1", "127.0.0.1", "127.0.0.1");
    }

    @Test
    void aHostsFileGivesAllAddressesOfANameAndKeepsTheName() throws Exception {
        Path file = Files.writeString(dir.resolve("hosts"), """
                # 127.0.0.9 pod
                ::1 pod
                127.0.0.2\tother  POD # comment
                127.0.0.3 pod2 # pod
                nonsense pod

                127.0.0.4 pod
                """);
        assertThat(SystemLookUp.inHostsFile(file, "pod"))
                .map(InetAddress::toString)
                .containsExactly("pod/127.0.0.2", "pod/127.0.0.4", "pod/0:0:0:0:0:0:0:1");
        assertThatThrownBy(() -> SystemLookUp.inHostsFile(dir.resolve("missing"), "pod"))
                .isInstanceOf(UnknownHostException.class);
    }
}
