package io.regent.lab;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.regent.lab.report.Report;
import io.regent.testing.Tables;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/** The table of the fields in the JSON files of drills and comparisons. */
public final class PromisedTable {
    private PromisedTable() {}

    /** Compares the fields of a report's JSON with those that the table has for this command. */
    public static void check(String command, Report report) throws IOException {
        section(command).check(fieldsOf(report));
    }

    /** Returns the part of the table whose lines begin with this name. */
    public static Tables.Table section(String name) {
        return Tables.of(PromisedTable.class, "json-fields.txt").section(name);
    }

    /** A line for each value in a report's JSON: the path to it, and its type. */
    private static Set<String> fieldsOf(Report report) throws IOException {
        Set<String> fields = new TreeSet<>();
        try (JsonParser parser = new JsonFactory().createParser(report.json())) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue()) {
                    String path = parser.getParsingContext().pathAsPointer().toString();
                    fields.add(path.replaceAll("/\\d+", "/*") + " " + typeOf(token));
                }
            }
        }
        return fields;
    }

    private static String typeOf(JsonToken token) {
        if (token.isNumeric()) {
            return "number";
        }
        return token.isBoolean() ? "boolean" : "string";
    }
}
