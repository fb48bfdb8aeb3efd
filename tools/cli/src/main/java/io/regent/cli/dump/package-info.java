/** {@code regent dump}, which prints and verifies the files of logs. */
package io.regent.cli.dump;
