/** Notices when a thread that a node needs has died. */
package io.regent.controller.threads;
