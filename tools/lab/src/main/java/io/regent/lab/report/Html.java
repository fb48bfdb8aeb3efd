package io.regent.lab.report;

import java.util.List;
import java.util.stream.Collectors;

/** An element of a page. Any child that is not an element is escaped. Immutable. */
public final class Html {
    private final String name;
    private final String attributes;
    private final String content;

    private Html(String name, String attributes, String content) {
        this.name = name;
        this.attributes = attributes;
        this.content = content;
    }

    /**
     * @param selector the element's name and its classes, as in CSS: {@code p.verdict}
     * @param children elements, lists of children, and anything else as text
     */
    public static Html tag(String selector, Object... children) {
        String[] parts = selector.split("\\.", 2);
        Html element = new Html(parts[0], "", markup(List.of(children)));
        return parts.length == 1 ? element : element.with("class", parts[1].replace('.', ' '));
    }

    /** The same element with one more attribute. */
    public Html with(String attribute, Object value) {
        return new Html(name, attributes + " " + attribute + "=\"" + escaped(value.toString()) + "\"", content);
    }

    private static String markup(Object child) {
        return switch (child) {
            case Html element -> element.toString();
            case List<?> children -> children.stream().map(Html::markup).collect(Collectors.joining());
            default -> escaped(child.toString());
        };
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** The markup. */
    @Override
    public String toString() {
        return "<" + name + attributes + ">" + content + "</" + name + ">";
    }
}
