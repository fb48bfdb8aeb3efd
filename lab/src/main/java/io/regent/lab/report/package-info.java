/** The model of a command's results, {@link io.regent.lab.report.Report}, and its renderers for text, JSON and HTML. */
package io.regent.lab.report;
