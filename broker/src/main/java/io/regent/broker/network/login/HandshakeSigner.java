package io.regent.broker.network.login;

import io.netty.handler.ssl.OpenSslPrivateKeyMethod;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Map;
import javax.crypto.Cipher;
import javax.net.ssl.SSLEngine;

/**
 * Uses a listener's private key for BoringSSL. Netty runs this as a task of the handshake, on the login threads;
 * BoringSSL itself would sign on the network thread, where a flood of handshakes would delay the established
 * connections. Any thread.
 */
record HandshakeSigner(PrivateKey key) implements OpenSslPrivateKeyMethod {

    private static final Map<Integer, String> ALGORITHMS = Map.of(
            SSL_SIGN_RSA_PKCS1_SHA256, "SHA256withRSA",
            SSL_SIGN_RSA_PKCS1_SHA384, "SHA384withRSA",
            SSL_SIGN_RSA_PKCS1_SHA512, "SHA512withRSA",
            SSL_SIGN_ECDSA_SECP256R1_SHA256, "SHA256withECDSA",
            SSL_SIGN_ECDSA_SECP384R1_SHA384, "SHA384withECDSA",
            SSL_SIGN_ECDSA_SECP521R1_SHA512, "SHA512withECDSA");

    private static final Map<Integer, PSSParameterSpec> PSS = Map.of(
            SSL_SIGN_RSA_PSS_RSAE_SHA256, pss("SHA-256", 32),
            SSL_SIGN_RSA_PSS_RSAE_SHA384, pss("SHA-384", 48),
            SSL_SIGN_RSA_PSS_RSAE_SHA512, pss("SHA-512", 64));

    private static PSSParameterSpec pss(String digest, int saltBytes) {
        return new PSSParameterSpec(
                digest, "MGF1", new MGF1ParameterSpec(digest), saltBytes, PSSParameterSpec.TRAILER_FIELD_BC);
    }

    @Override
    public byte[] sign(SSLEngine engine, int scheme, byte[] input) throws GeneralSecurityException {
        Signature signature;
        if (PSS.containsKey(scheme)) {
            signature = Signature.getInstance("RSASSA-PSS");
            signature.setParameter(PSS.get(scheme));
        } else if (ALGORITHMS.containsKey(scheme)) {
            signature = Signature.getInstance(ALGORITHMS.get(scheme));
        } else {
            throw new NoSuchAlgorithmException(
                    "the client offers only signature scheme " + scheme + ", which is too weak");
        }
        signature.initSign(key);
        signature.update(input);
        return signature.sign();
    }

    /** For the RSA key exchange of TLS 1.2. BoringSSL checks the padding itself. */
    @Override
    @SuppressWarnings("InsecureCryptoUsage")
    public byte[] decrypt(SSLEngine engine, byte[] input) throws GeneralSecurityException {
        Cipher rsa = Cipher.getInstance("RSA/ECB/NoPadding");
        rsa.init(Cipher.DECRYPT_MODE, key);
        return rsa.doFinal(input);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return "HandshakeSigner";
    }
}
