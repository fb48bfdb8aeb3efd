/**
 * Holds what users of commit 1b3762d rely on: {@code docs/reference/compatibility.md} says what that is. A test that
 * fails here is mended in the product, not in the test or its table.
 */
package io.regent.compatibility;
