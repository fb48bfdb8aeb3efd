package io.regent.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalAuthorityTest {
    private static final String PASSWORD = "authority-secret";

    @TempDir
    Path directory;

    @Test
    void anAuthorityThatIsOpenedAgainSignsWithTheSameKey() throws Exception {
        Path trusted = LocalAuthority.in(directory, PASSWORD).writeTrustStore(directory.resolve("t"), "JKS", PASSWORD);

        LocalAuthority.Identity identity = LocalAuthority.in(directory, PASSWORD)
                .issue("CN=old", "dns:old.example", new LocalAuthority.Validity(-10, 5));

        X509Certificate issued = (X509Certificate) identity.chain().getFirst();
        issued.verify(KeyStore.getInstance(trusted.toFile(), PASSWORD.toCharArray())
                .getCertificate("authority")
                .getPublicKey());
        assertThat(issued.getSubjectAlternativeNames().toString()).contains("old.example");
        assertThatThrownBy(issued::checkValidity).isInstanceOf(CertificateExpiredException.class);
    }
}
