/**
 * This package accepts connections, reads Kafka requests and writes responses, using Netty. The bytes of a connection
 * are split into frames, {@code RequestDecoder} parses the frames, {@code RequestDispatcher} runs the handler, and
 * {@code ResponseWriter} sends the responses.
 *
 * <p>Begin with {@code RequestServer} and {@code Connection}.
 */
package io.regent.broker.network;
