package io.regent.view.cluster;

import com.google.common.collect.Lists;
import io.regent.admin.output.Document;
import io.regent.admin.reading.Reading;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The fields that several routes have in common. */
final class RouteFields {
    static final List<String> NOT_READ = List.of("The brokers have not reported yet");

    private RouteFields() {}

    static <T> Optional<List<Document>> objects(Optional<List<T>> elements, Function<T, Document> fields) {
        return elements.map(all -> Lists.transform(all, fields::apply));
    }

    /** The rows in the range of the query. Each becomes a document only while it is written. */
    static <T> Document page(Optional<List<T>> matching, ClusterQuery query, Function<T, Document> fields) {
        Optional<List<T>> rows = matching.map(
                all -> all.stream().skip(query.offset()).limit(query.limit()).toList());
        return Document.of("matching", matching.map(List::size))
                .with("offset", query.offset())
                .with("rows", objects(rows, fields));
    }

    static Document times(Optional<? extends Reading.Sample<?>> sample) {
        return Document.of("at", System.currentTimeMillis()).with("measuredAt", sample.map(Reading.Sample::atMs));
    }
}
