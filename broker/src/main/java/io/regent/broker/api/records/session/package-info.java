/**
 * This package keeps the incremental fetch sessions (KIP-227), and matches each Fetch request to its session.
 *
 * <p>Begin with {@code FetchSessions} and {@code FetchContext}.
 */
package io.regent.broker.api.records.session;
