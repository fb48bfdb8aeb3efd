/** The parts of a report: one HTML file that needs no script and no other file. They know nothing of what is reported. */
package io.regent.lab.report;
