package io.regent.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority in a directory, for clusters on one machine and for tests. The JDK's {@code keytool} makes
 * keys and certificates, in about a second each. One thread at a time.
 */
public final class LocalAuthority {
    /** A private key with its certificate chain. */
    public record Identity(PrivateKey key, List<Certificate> chain) {
        /** Writes a key store whose key has the store's password. The type is PKCS12 or JKS. */
        public Path writeKeyStore(Path file, String type, String password) throws IOException {
            return write(
                    file,
                    type,
                    password,
                    store -> store.setKeyEntry("key", key, password.toCharArray(), chain.toArray(Certificate[]::new)));
        }

        /** The key in PKCS #8, not encrypted. */
        public String keyPem() {
            return pem("PRIVATE KEY", key.getEncoded());
        }

        public String chainPem() throws IOException {
            StringBuilder text = new StringBuilder();
            for (Certificate certificate : chain) {
                text.append(pem(certificate));
            }
            return text.toString();
        }
    }

    /** @param startsInDays negative for a start in the past */
    public record Validity(int startsInDays, int days) {
        /** A validity that starts a day ago, so that a machine whose clock is behind accepts the certificate. */
        public static final Validity TEN_YEARS = new Validity(-1, 3_650);
    }

    private interface Entries {
        void addTo(KeyStore store) throws GeneralSecurityException;
    }

    /** The names of this machine, in keytool's notation. */
    public static final String LOOPBACK_NAMES = "dns:localhost,ip:127.0.0.1,ip:::1";

    private static final String AUTHORITY_ALIAS = "authority";
    private static final String ISSUED_ALIAS = "issued";
    private static final String PASSWORD_VARIABLE = "STORE_PASSWORD";
    private static final long KEYTOOL_TIMEOUT_SECONDS = 120;

    private final Path store;
    private final String password;

    private LocalAuthority(Path store, String password) {
        this.store = store;
        this.password = password;
    }

    /**
     * Opens the authority in this directory, and creates it first if there is none.
     *
     * @param password protects the authority's key; at least six characters
     */
    public static LocalAuthority in(Path directory, String password) throws IOException {
        LocalAuthority authority = new LocalAuthority(directory.resolve("authority.p12"), password);
        if (Files.notExists(authority.store)) {
            Files.createDirectories(directory);
            authority.generate(
                    authority.store,
                    AUTHORITY_ALIAS,
                    "CN=Regent local authority",
                    Validity.TEN_YEARS,
                    List.of("-ext", "bc:critical=ca:true", "-ext", "ku:critical=keyCertSign,cRLSign"));
        }
        return authority;
    }

    /**
     * Issues a certificate for this machine's loopback names. The subject is a distinguished name, such as
     * {@code CN=broker}.
     */
    public Identity issue(String subject) throws IOException {
        return issue(subject, LOOPBACK_NAMES, Validity.TEN_YEARS);
    }

    /** @param names the subject's alternative names, such as {@code dns:a.example,ip:10.0.0.1} */
    public Identity issue(String subject, String names, Validity validity) throws IOException {
        Path scratch = store.resolveSibling("issuing.p12");
        Files.deleteIfExists(scratch);
        Files.copy(store, scratch);
        try {
            generate(
                    scratch,
                    ISSUED_ALIAS,
                    subject,
                    validity,
                    List.of("-signer", AUTHORITY_ALIAS, "-ext", "san=" + names));
            return read(scratch, ISSUED_ALIAS);
        } finally {
            Files.delete(scratch);
        }
    }

    /** Writes a trust store with the authority's certificate. The type is PKCS12 or JKS. */
    public Path writeTrustStore(Path file, String type, String storePassword) throws IOException {
        Certificate certificate = certificate();
        return write(file, type, storePassword, trusted -> trusted.setCertificateEntry(AUTHORITY_ALIAS, certificate));
    }

    public String certificatePem() throws IOException {
        return pem(certificate());
    }

    private Certificate certificate() throws IOException {
        return read(store, AUTHORITY_ALIAS).chain().getFirst();
    }

    private void generate(Path file, String alias, String subject, Validity validity, List<String> options)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.add("-J-XX:TieredStopAtLevel=1");
        // The stores that keytool writes get the same protection as those that this JVM writes.
        System.getProperties().stringPropertyNames().stream()
                .filter(key -> key.startsWith("keystore.pkcs12."))
                .forEach(key -> command.add("-J-D" + key + "=" + System.getProperty(key)));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(
                List.of("-keystore", file.toString(), "-storetype", "PKCS12", "-alias", alias, "-dname", subject));
        command.addAll(List.of("-startdate", (validity.startsInDays() < 0 ? "" : "+") + validity.startsInDays() + "d"));
        command.addAll(List.of("-validity", Integer.toString(validity.days())));
        // Other users of the machine can read a process's arguments, but not its environment.
        command.addAll(List.of("-storepass:env", PASSWORD_VARIABLE));
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(PASSWORD_VARIABLE, password);
        Process keytool = builder.start();
        try {
            keytool.getOutputStream().close();
            if (!keytool.waitFor(KEYTOOL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("keytool did not end within " + KEYTOOL_TIMEOUT_SECONDS + " s");
            }
            if (keytool.exitValue() != 0) {
                String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                throw new IOException("keytool cannot make a certificate for " + subject + ": " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while keytool made a certificate for " + subject, e);
        } finally {
            keytool.destroyForcibly();
        }
    }

    private Identity read(Path file, String alias) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(in, password.toCharArray());
            return new Identity(
                    (PrivateKey) keys.getKey(alias, password.toCharArray()), List.of(keys.getCertificateChain(alias)));
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static Path write(Path file, String type, String password, Entries entries) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            KeyStore keys = KeyStore.getInstance(type);
            keys.load(null, null);
            entries.addTo(keys);
            keys.store(out, password.toCharArray());
            return file;
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static String pem(Certificate certificate) throws IOException {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IOException("Cannot encode a certificate: " + e.getMessage(), e);
        }
    }

    private static String pem(String label, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
