/** The results of drills, and the reports that are built from them. */
package io.regent.lab.drill.report;
