package io.regent.admin.replicas;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.SavedText;
import io.regent.common.Printable;
import java.io.CharArrayWriter;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the JSON objects of a file among the lines of text that Kafka's tools print around them. Reads once, so pipes
 * work. One thread.
 *
 * <p>A file is in UTF-8. It may have comments in the styles of Java and of the shell, trailing commas, single quotes
 * and unknown fields. Duplicates, misspelt fields and other mistakes are refused with their line and column.
 */
public final class JsonFile {
    public static final Path STANDARD_INPUT = Path.of("-");

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(
                    JsonReadFeature.ALLOW_JAVA_COMMENTS,
                    JsonReadFeature.ALLOW_YAML_COMMENTS,
                    JsonReadFeature.ALLOW_TRAILING_COMMA,
                    JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .build();
    /** The size of the pushback buffer, which exceeds what a parser reads beyond the end of its object. */
    private static final int PUSHBACK_CHARS = 16 * 1024;
    /** Kafka's tools print a few lines. The limit ends the search in an input that is something else. */
    private static final int MAX_TEXT_CHARS = 1024 * 1024;
    /**
     * A line that continues JSON: taking it for text would drop entries. Lines of a log begin with a bracket and a
     * date.
     */
    private static final Pattern STRAY_JSON = Pattern.compile("[\\]},\"]|\\[(?!\\w)");

    private final String name;
    private final PushbackReader input;
    private int line = 1;
    /** The characters of this line that have been read. */
    private int column;

    interface Parser<T> {
        /** Reads the object at the input's current position. */
        T parse(JsonInput json) throws IOException;
    }

    /** @param heading the text between the previous object and this one */
    record Document<T>(String heading, Place place, T content) {}

    /**
     * @param documents at least one
     * @param footer the text after the last of them
     */
    record Content<T>(List<Document<T>> documents, String footer, Place end) {}

    private JsonFile(String name, Reader text) {
        this.name = name;
        this.input = new PushbackReader(text, PUSHBACK_CHARS);
    }

    /** @throws CommandFailure with the place, if the file cannot be read or parsed */
    static <T> Content<T> read(Path file, Parser<T> parser) {
        boolean isStandardInput = file.equals(STANDARD_INPUT);
        String name = isStandardInput ? "standard input" : file.toString();
        if (!isStandardInput && Files.isDirectory(file)) {
            throw new CommandFailure(Printable.of(name + " is a directory, not a file"));
        }
        try (InputStream bytes = isStandardInput ? System.in : new FileInputStream(file.toFile());
                Reader text = SavedText.reader(bytes)) {
            return new JsonFile(name, text).documents(parser);
        } catch (CharacterCodingException e) {
            throw SavedText.notUtf8(name);
        } catch (FileNotFoundException e) {
            throw new CommandFailure(Printable.of("cannot read " + e.getMessage()), e);
        } catch (IOException e) {
            throw new CommandFailure(Printable.of("cannot read " + name + ": " + e.getMessage()), e);
        }
    }

    private <T> Content<T> documents(Parser<T> parser) throws IOException {
        List<Document<T>> documents = new ArrayList<>();
        String text = textBeforeObject();
        while (peek() >= 0) {
            documents.add(new Document<>(text, place(), object(parser)));
            text = textBeforeObject();
        }
        if (documents.isEmpty()) {
            throw new Place(name, 1, 1).failure(text.isBlank() ? "it is empty" : "it has text, but no JSON object");
        }
        return new Content<>(documents, text, place());
    }

    private String textBeforeObject() throws IOException {
        StringBuilder text = new StringBuilder();
        boolean isBlank = true;
        boolean isComment = false;
        for (int next = input.read(); next >= 0; next = input.read()) {
            if (peek() == 0) {
                throw SavedText.notUtf8(name);
            }
            if (next == '{' && !isComment && (isBlank || peek() == '"')) {
                input.unread(next);
                break;
            }
            if (isBlank
                    && STRAY_JSON
                            .matcher(Character.toString(next) + (char) peek())
                            .lookingAt()) {
                throw place().failure("unexpected '" + (char) next + "' outside of a JSON object; check the braces");
            }
            if (text.append((char) next).length() > MAX_TEXT_CHARS) {
                throw place().failure("there is no JSON object in the text up to here");
            }
            isComment |= isBlank && (next == '#' || (next == '/' && peek() == '/'));
            isBlank &= Character.isWhitespace(next);
            column++;
            if (next == '\n' || (next == '\r' && peek() != '\n')) {
                line++;
                column = 0;
                isBlank = true;
                isComment = false;
            }
        }
        return text.toString();
    }

    private <T> T object(Parser<T> parser) throws IOException {
        try (JsonParser tokens = JSON.createParser(input)) {
            JsonInput json = new JsonInput(tokens, place());
            T content = json.document(parser);
            Place closingBrace = json.place();
            line = closingBrace.line();
            column = closingBrace.column();
            CharArrayWriter rest = new CharArrayWriter();
            tokens.releaseBuffered(rest);
            input.unread(rest.toCharArray());
            return content;
        }
    }

    private int peek() throws IOException {
        int next = input.read();
        if (next >= 0) {
            input.unread(next);
        }
        return next;
    }

    private Place place() {
        return new Place(name, line, column + 1);
    }
}
