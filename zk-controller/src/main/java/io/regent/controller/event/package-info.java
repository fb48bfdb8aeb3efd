/** What the pure core reacts to: events and requests, with the responses to the requests. */
package io.regent.controller.event;
