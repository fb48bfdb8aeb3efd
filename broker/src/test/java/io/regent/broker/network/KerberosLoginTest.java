package io.regent.broker.network;

import static io.regent.broker.network.SecuredServer.alice;
import static io.regent.broker.network.SecuredServer.jaasKey;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_PLAINTEXT;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.Krb5LoginModule;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.Subject;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class KerberosLoginTest {
    private static final String KRB5_CONF = "java.security.krb5.conf";

    @TempDir
    Path directory;

    private final String formerConf = System.getProperty(KRB5_CONF);
    private SimpleKdcServer kdc;

    @BeforeEach
    void startKdc() throws Exception {
        kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcHost("localhost");
        kdc.setKdcRealm("EXAMPLE.COM");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(TestPorts.next());
        kdc.init();
        kdc.start();
        reloadKrb5Conf();
    }

    /**
     * A listener takes the default realm from the JDK, which keeps the krb5.conf that an earlier test has made it read.
     * Only a login reloads it.
     */
    private void reloadKrb5Conf() throws Exception {
        Path keytab = directory.resolve("first.keytab");
        kdc.createAndExportPrincipals(keytab.toFile(), "first@EXAMPLE.COM");
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(
                new Subject(),
                null,
                Map.of(),
                Map.of(
                        "refreshKrb5Config",
                        "true",
                        "useKeyTab",
                        "true",
                        "keyTab",
                        keytab.toString(),
                        "principal",
                        "first@EXAMPLE.COM"));
        module.login();
    }

    @AfterEach
    void stopKdc() throws Exception {
        kdc.stop();
        if (formerConf == null) {
            System.clearProperty(KRB5_CONF);
        } else {
            System.setProperty(KRB5_CONF, formerConf);
        }
    }

    private String entryOf(String name) throws Exception {
        Path keytab = directory.resolve(name.replace('/', '-') + ".keytab");
        kdc.createAndExportPrincipals(keytab.toFile(), name + "@EXAMPLE.COM");
        return "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true useKeyTab=true storeKey=true keyTab=\"%s\" principal=\"%s@EXAMPLE.COM\";"
                .formatted(keytab, name);
    }

    private Map<String, String> loginOf(String name) throws Exception {
        return Map.of(
                "sasl.mechanism", "GSSAPI", "sasl.kerberos.service.name", "kafka", "sasl.jaas.config", entryOf(name));
    }

    @Test
    void aTicketLogsInUnderTheNameThatTheRulesGive() throws Exception {
        Map<String, String> keys = Map.of(
                "sasl.enabled.mechanisms",
                "GSSAPI,PLAIN",
                "sasl.kerberos.service.name",
                "kafka",
                "sasl.kerberos.principal.to.local.rules",
                "RULE:[2:$1-on-$2],DEFAULT",
                jaasKey("GSSAPI"),
                entryOf("kafka/localhost"));
        try (SecuredServer server = new SecuredServer(SASL_PLAINTEXT, keys)) {
            assertThat(server.requestOf(loginOf("carol")).context().principal).hasToString("User:carol");
            assertThat(server.requestOf(loginOf("app/host1")).context().principal)
                    .hasToString("User:app-on-host1");
            assertThat(server.requestOf(alice()).context().principal).hasToString("User:alice");
        }
    }
}
