/**
 * This package holds what the tests of all modules share. It is only on the class path of tests.
 *
 * <p>Begin with {@code TestPorts}, which hands out ports for servers, and {@code PackageOrder}, which checks the layers
 * of a module. {@code Programs} finds the external programs that some tests need, and {@code QuietOutput} hides the
 * output of tests that pass.
 */
package io.regent.testing;
