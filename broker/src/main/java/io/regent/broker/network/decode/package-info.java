/** Splits bytes into frames, and rejects malformed requests before they are parsed. */
package io.regent.broker.network.decode;
