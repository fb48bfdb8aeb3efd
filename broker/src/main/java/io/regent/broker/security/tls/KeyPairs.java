package io.regent.broker.security.tls;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/**
 * Checks that each private key of a key store belongs to its certificate. Java loads a store without checking that. Any
 * thread.
 */
final class KeyPairs {

    /** A signature algorithm for each algorithm of keys. */
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    private KeyPairs() {}

    /** Describes the first key that does not match. A key that cannot be read or cannot sign here is not reported. */
    static Optional<String> mismatch(SslEngineFactory engines, Map<String, ?> values) {
        KeyStore store = engines.keystore();
        if (store == null) {
            return Optional.empty();
        }
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.getKey(alias, TlsContext.keyPassword(values)) instanceof PrivateKey key
                        && SIGNATURES.containsKey(key.getAlgorithm())
                        && store.getCertificate(alias) instanceof X509Certificate certificate
                        && !isPair(key, certificate.getPublicKey())) {
                    return Optional.of("the private key does not belong to the certificate of "
                            + certificate.getSubjectX500Principal() + ", so handshakes fail");
                }
            }
            return Optional.empty();
        } catch (GeneralSecurityException | ProviderException cannotBeChecked) {
            return Optional.empty();
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        byte[] message = certified.getEncoded();
        Signature signer = Signature.getInstance(SIGNATURES.get(key.getAlgorithm()));
        signer.initSign(key);
        signer.update(message);
        byte[] signature = signer.sign();
        try {
            Signature verifier = Signature.getInstance(signer.getAlgorithm());
            verifier.initVerify(certified);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (InvalidKeyException | SignatureException ofAnotherTypeOrSize) {
            return false;
        }
    }
}
