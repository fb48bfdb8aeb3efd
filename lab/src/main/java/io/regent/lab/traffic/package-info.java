/** {@code regent compare traffic}: how fast brokers serve producers, consumers and groups. */
package io.regent.lab.traffic;
