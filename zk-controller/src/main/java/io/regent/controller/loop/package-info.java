/** The controller's event loop, which runs for controller, applies the core's decisions and resigns. */
package io.regent.controller.loop;
