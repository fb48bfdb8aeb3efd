package io.regent.it;

import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/**
 * A Kerberos key distribution center in the test's JVM, on the loopback address. It becomes the one of this JVM's
 * clients.
 *
 * <p>One thread.
 */
final class Kdc implements AutoCloseable {
    private static final String REALM = "REGENT.TEST";
    private static final String CONFIGURATION_PROPERTY = "java.security.krb5.conf";

    private final SimpleKdcServer server = new SimpleKdcServer();
    private final Path directory;

    Kdc(Path directory) throws IOException, KrbException {
        this.directory = Files.createDirectories(directory);
        int port = TestPorts.next();
        server.setWorkDir(directory.toFile());
        server.setKdcRealm(REALM);
        server.setKdcHost("127.0.0.1");
        server.setKdcTcpPort(port);
        server.setAllowUdp(false);
        // MIT's library, which kcat uses, does not complete Kerby's pre-authentication.
        server.getKdcConfig().setBoolean(KdcConfigKey.PREAUTH_REQUIRED, false);
        server.init();
        server.start();
        Files.writeString(configuration(), """
                [libdefaults]
                default_realm = %1$s
                udp_preference_limit = 1
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, port));
        System.setProperty(CONFIGURATION_PROPERTY, configuration().toString());
    }

    /** The krb5.conf for Java and for MIT's library. */
    Path configuration() {
        return directory.resolve("clients.conf");
    }

    String jvmOption() {
        return "-D" + CONFIGURATION_PROPERTY + "=" + configuration();
    }

    /** The keytab of a principal such as {@code kafka/localhost}, which is created at the first call. */
    Path keytab(String principal) throws KrbException {
        Path keytab = directory.resolve(principal.replace('/', '-') + ".keytab");
        if (Files.notExists(keytab)) {
            server.createPrincipal(principal + "@" + REALM);
            server.exportPrincipal(principal + "@" + REALM, keytab.toFile());
        }
        return keytab;
    }

    /** The JAAS entry that logs this principal in. */
    String login(String principal) throws KrbException {
        return ("com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                        + " refreshKrb5Config=true keyTab=\"%s\" principal=\"%s@%s\";")
                .formatted(keytab(principal), principal, REALM);
    }

    @Override
    public void close() throws KrbException {
        System.clearProperty(CONFIGURATION_PROPERTY);
        server.stop();
    }
}
