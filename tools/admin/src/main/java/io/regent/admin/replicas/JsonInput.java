package io.regent.admin.replicas;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.base.Ascii;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Nearest;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the values of one JSON object as a stream. Each method reads the value at which the input stands, and throws a
 * {@link CommandFailure} with the place if it is of another kind. One thread.
 */
final class JsonInput {
    /** The parts of Jackson's messages that concern programmers. */
    private static final Pattern INTERNALS =
            Pattern.compile(" ?\\((?:for|start marker) [^\\[]*\\[Source.*|: enable `.*|, from `.*");

    private static final int MAX_QUOTED_CHARS = 60;

    private final JsonParser tokens;
    private final Place origin;

    /** @param origin where the parser begins to read */
    JsonInput(JsonParser tokens, Place origin) {
        this.tokens = tokens;
        this.origin = origin;
    }

    <T> T document(JsonFile.Parser<T> parser) throws IOException {
        try {
            tokens.nextToken();
            return parser.parse(this);
        } catch (JsonProcessingException e) {
            Place place = place(e.getLocation() == null ? tokens.currentLocation() : e.getLocation());
            String message = e.getOriginalMessage();
            throw place.failure(
                    message.startsWith("Unexpected end-of-input")
                            ? "it ends in the middle of the JSON; it is cut off, or a bracket is missing"
                            : "invalid JSON: " + INTERNALS.matcher(message).replaceFirst(""));
        }
    }

    Place place() {
        return place(tokens.currentTokenLocation());
    }

    private Place place(JsonLocation location) {
        int column = location.getColumnNr() + (location.getLineNr() == 1 ? origin.column() - 1 : 0);
        return new Place(origin.file(), origin.line() + location.getLineNr() - 1, column);
    }

    /** Returns the place of the opening brace. */
    Place beginObject(String what) throws IOException {
        expect(JsonToken.START_OBJECT, what, "an object in { }");
        return place();
    }

    /**
     * Advances to the value of the next field that is known and not null; false at the end of the object. Other fields
     * are skipped, unless they look like a misspelling.
     */
    boolean nextField(List<String> known) throws IOException {
        while (tokens.nextToken() == JsonToken.FIELD_NAME) {
            String name = tokens.currentName();
            boolean isKnown = known.contains(name);
            if (!isKnown) {
                rejectMisspelling(name, known);
            }
            if (tokens.nextToken() != JsonToken.VALUE_NULL && isKnown) {
                return true;
            }
            tokens.skipChildren();
        }
        return false;
    }

    private void rejectMisspelling(String name, List<String> known) {
        for (String meant : known) {
            if (Nearest.edits(name, meant) <= 1) {
                throw place().failure("unknown field \"" + name + "\"; did you mean \"" + meant + "\"?");
            }
        }
    }

    String field() throws IOException {
        return tokens.currentName();
    }

    void beginArray(String what) throws IOException {
        expect(JsonToken.START_ARRAY, what, "a list in [ ]");
    }

    /** Advances to the next element; false at the end of the list. */
    boolean nextElement() throws IOException {
        return tokens.nextToken() != JsonToken.END_ARRAY;
    }

    String text(String what) throws IOException {
        expect(JsonToken.VALUE_STRING, what, "text in quotes");
        return tokens.getText();
    }

    boolean flag(String what) throws IOException {
        if (!tokens.currentToken().isBoolean()) {
            throw mismatch(what, "true or false");
        }
        return tokens.getBooleanValue();
    }

    /** From 0 to the largest int. */
    int natural(String what) throws IOException {
        return (int) number(what, 0, Integer.MAX_VALUE);
    }

    long number(String what, long min, long max) throws IOException {
        expect(JsonToken.VALUE_NUMBER_INT, what, "a whole number without quotes");
        if (tokens.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || tokens.getLongValue() < min
                || tokens.getLongValue() > max) {
            throw mismatch(what, min == max ? Long.toString(min) : "between " + min + " and " + max);
        }
        return tokens.getLongValue();
    }

    /** Returns the value of a field that the object at this place must have. */
    static <T> T required(T value, String field, Place object) {
        if (value == null) {
            throw object.failure("this object has no \"" + field + "\"");
        }
        return value;
    }

    private void expect(JsonToken token, String what, String expected) throws IOException {
        if (tokens.currentToken() != token) {
            throw mismatch(what, expected);
        }
    }

    private CommandFailure mismatch(String what, String expected) throws IOException {
        String text = Ascii.truncate(tokens.getText(), MAX_QUOTED_CHARS, "...");
        String found = switch (tokens.currentToken()) {
            case START_ARRAY -> "a list";
            case START_OBJECT -> "an object";
            case VALUE_STRING -> "\"" + text + "\"";
            default -> text;
        };
        return place().failure(what + " must be " + expected + ", not " + found);
    }
}
