/**
 * This package splits received bytes into frames, and rejects malformed requests before they are parsed.
 *
 * <p>Begin with {@code FrameAssembler} and {@code RequestSanityCheck}.
 */
package io.regent.broker.network.decode;
