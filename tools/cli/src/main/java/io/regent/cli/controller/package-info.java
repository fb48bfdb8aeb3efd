/** This package has the options and output of {@code regent controller}. */
package io.regent.cli.controller;
