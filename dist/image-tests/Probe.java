import java.nio.charset.Charset;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Security;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.Map;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** A Java agent, a plug-in, and a program that checks the image's runtime. dist/test-image compiles it in the container. */
public final class Probe implements CreateTopicPolicy {

    public static void premain(String arguments) {
        System.out.println("The agent runs");
    }

    @Override
    public void configure(Map<String, ?> keys) {
        System.out.println("The plug-in got " + keys.get("probe-word"));
    }

    @Override
    public void validate(RequestMetadata request) {}

    @Override
    public void close() {}

    public static void main(String[] arguments) throws Exception {
        try (var jmx =
                JMXConnectorFactory.connect(new JMXServiceURL("service:jmx:rmi:///jndi/rmi://localhost:9999/jmxrmi"))) {
            require(
                    "MBeans",
                    !jmx.getMBeanServerConnection()
                            .queryNames(new ObjectName("kafka.server:*"), null)
                            .isEmpty());
        }

        for (String curve : List.of("secp256r1", "secp384r1", "secp521r1")) {
            KeyPairGenerator.getInstance("EC").initialize(new ECGenParameterSpec(curve));
        }
        KeyPairGenerator.getInstance("X25519").generateKeyPair();
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init((KeyStore) null);
        require(
                "trusted authorities",
                ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers().length > 0);

        Class.forName("com.sun.security.auth.module.Krb5LoginModule");
        new KerberosKey(new KerberosPrincipal("ann@EXAMPLE.ORG"), "word".toCharArray(), "AES256").destroy();
        require("GSSAPI", Security.getProviders("SaslServerFactory.GSSAPI") != null);
        Class.forName("com.sun.jndi.dns.DnsContextFactory");
        require("extended charsets", Charset.isSupported("IBM1047"));
    }

    private static void require(String feature, boolean isPresent) {
        if (!isPresent) {
            throw new AssertionError("The runtime lacks " + feature);
        }
    }
}
