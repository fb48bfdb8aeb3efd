/**
 * Network server of the broker: reads Kafka requests and writes responses, over Netty.
 *
 * <p>{@code FrameAssembler} splits the bytes of a {@code Connection} into frames, {@code RequestDecoder} parses them, and
 * {@code RequestDispatcher} runs the request handler. {@code ResponseWriter} sends the responses in the order of the
 * requests. Nothing here interprets requests.
 */
package io.regent.broker.network;
