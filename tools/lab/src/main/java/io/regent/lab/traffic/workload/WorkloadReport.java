package io.regent.lab.traffic.workload;

import io.regent.admin.output.Document;
import io.regent.lab.report.Block;
import io.regent.lab.report.Cell;
import io.regent.lab.report.Invocation;
import io.regent.lab.report.Numbers;
import io.regent.lab.report.Report;
import io.regent.lab.report.Row;
import io.regent.lab.report.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Collects the figures of all systems, and builds tables of them. One thread. */
final class WorkloadReport {
    static final String REGENT = "Regent";
    static final String FLOOR = "floor";

    /** Above this share of Kafka's processor time, a figure says more about its compilers than about its code. */
    private static final double MAX_COMPILER_PERCENT = 10;

    /** Clients that fill their cores to this share set the rate, and a faster system would show no more. */
    private static final double MAX_LOAD_BUSY_PERCENT = 90;

    /** So does a producer that waits for its buffer for this share of the time. */
    private static final double MAX_BUFFER_WAIT_PERCENT = 10;

    private final List<String> systems;
    private final Optional<String> kafka;
    private final Map<Workload, Map<String, Map<Figure, Double>>> results = new EnumMap<>(Workload.class);
    private final List<String> failures = new ArrayList<>();

    /**
     * @param systems the columns
     * @param kafka the one that Regent is compared with
     */
    WorkloadReport(List<String> systems, Optional<String> kafka) {
        this.systems = systems;
        this.kafka = kafka;
    }

    void add(Workload workload, String system, Map<Figure, Double> figures) {
        results.computeIfAbsent(workload, absent -> new LinkedHashMap<>()).put(system, figures);
    }

    void addFailure(String failure) {
        failures.add(failure);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** The main figures of one system in a line. */
    static String line(Workload workload, String system, Map<Figure, Double> figures) {
        return workload.label() + ", " + system + ": " + text(figures.get(Figure.THROUGHPUT)) + " a second, "
                + text(figures.get(Figure.CPU)) + " µs for a " + workload.kind.unit
                + (figures.containsKey(Figure.P99) ? ", p99 in µs: " + text(figures.get(Figure.P99)) : "")
                + (figures.containsKey(Figure.SUSTAINED)
                        ? ", with a p99 below 500 ms: " + text(figures.get(Figure.SUSTAINED))
                        : "")
                + (areClientsTheLimit(figures) ? "; the clients were the limit" : "");
    }

    private static boolean areClientsTheLimit(Map<Figure, Double> figures) {
        return figures.getOrDefault(Figure.LOAD_BUSY, 0.0) >= MAX_LOAD_BUSY_PERCENT
                || figures.getOrDefault(Figure.BUFFER_WAIT, 0.0) >= MAX_BUFFER_WAIT_PERCENT;
    }

    /** The tables of those of these workloads that have figures. */
    List<Block> tables(Collection<Workload> workloads) {
        return workloads.stream()
                .filter(results::containsKey)
                .map(workload -> Block.section(
                        workload.label(), workload.label() + ": " + workload.description(), table(workload)))
                .toList();
    }

    Report whole(Invocation invocation) {
        List<Block> blocks = new ArrayList<>();
        blocks.add(new Block.Headline(List.of("What requests cost the brokers"), List.of(), failures()));
        blocks.addAll(tables(results.keySet()));
        Document data = Row.fields(invocation, Invocation.ROWS)
                .with("workloads", results.keySet().stream().map(this::fields).toList())
                .with("failures", failures());
        return new Report("Workloads", blocks, data);
    }

    private Table table(Workload workload) {
        List<String> headings = new ArrayList<>(List.of(""));
        headings.addAll(systems);
        if (compares()) {
            headings.add("Ratio");
        }
        List<List<Cell>> rows = new ArrayList<>();
        for (Figure figure : figuresOf(workload)) {
            List<Cell> row = new ArrayList<>(List.of(Cell.text(figure.label(workload))));
            systems.forEach(system -> row.add(cell(workload, system, figure)));
            if (compares()) {
                row.add(ratioCell(workload, figure));
            }
            rows.add(row);
        }
        return new Table(headings, rows);
    }

    private Cell cell(Workload workload, String system, Figure figure) {
        boolean isRate = figure == Figure.SUSTAINED || figure == Figure.THROUGHPUT;
        return value(workload, system, figure)
                .map(value -> Cell.text(text(value)
                        + (isRate && areClientsTheLimit(results.get(workload).get(system)) ? ", clients' limit" : "")))
                .orElse(Cell.NONE);
    }

    private boolean compares() {
        return kafka.isPresent() && systems.contains(REGENT);
    }

    private List<Figure> figuresOf(Workload workload) {
        return results.get(workload).values().stream()
                .flatMap(figures -> figures.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    Optional<Double> value(Workload workload, String system, Figure figure) {
        return Optional.ofNullable(results.getOrDefault(workload, Map.of())
                .getOrDefault(system, Map.of())
                .get(figure));
    }

    /** By which factor Regent is better than Kafka. */
    private Optional<Double> ratio(Workload workload, Figure figure) {
        double own = value(workload, REGENT, figure).orElse(Double.NaN);
        double other = kafka.flatMap(name -> value(workload, name, figure)).orElse(Double.NaN);
        double ratio = switch (figure) {
            case SUSTAINED, THROUGHPUT, YOUNG_THROUGHPUT -> other == Figure.NOT_SUSTAINED ? Double.NaN : own / other;
            case SUSTAINED_CPU,
                    CPU,
                    PACED_CPU,
                    LOW_PACE_P50,
                    LOW_PACE_P99,
                    P50,
                    P99,
                    YOUNG_CPU,
                    YOUNG_P99,
                    IDLE_CPU,
                    RESIDENT -> other / own;
            case LOAD_CPU,
                    LOAD_CORES,
                    LOAD_BUSY,
                    BUFFER_WAIT,
                    BATCH_RECORDS,
                    DELETED,
                    BUSY,
                    PACED_BUSY,
                    PAUSES,
                    PACED_PAUSES,
                    WARM_UP,
                    COMPILERS,
                    STORED -> Double.NaN;
        };
        return Double.isFinite(own) && Double.isFinite(ratio) ? Optional.of(ratio) : Optional.empty();
    }

    private Cell ratioCell(Workload workload, Figure figure) {
        boolean isYoung = figure == Figure.YOUNG_CPU || figure == Figure.YOUNG_P99 || figure == Figure.YOUNG_THROUGHPUT;
        String caveat = !isYoung && isKafkaCompiling(workload) ? ", Kafka not warm" : "";
        return Cell.text(ratio(workload, figure)
                .map(ratio -> String.format(Locale.ROOT, "%.2f%s", ratio, caveat))
                .orElse(""));
    }

    private boolean isKafkaCompiling(Workload workload) {
        return kafka.flatMap(name -> value(workload, name, Figure.COMPILERS)).orElse(0.0) > MAX_COMPILER_PERCENT;
    }

    private static String text(double value) {
        if (value == Figure.NOT_SUSTAINED) {
            return "not sustained";
        }
        return value < 100 && value != Math.rint(value)
                ? String.format(Locale.ROOT, "%.1f", value)
                : Numbers.rounded(value);
    }

    private Document fields(Workload workload) {
        List<Document> measured = results.get(workload).keySet().stream()
                .map(system -> withFigures(
                        Document.of("name", system),
                        figure -> value(workload, system, figure).filter(Double::isFinite)))
                .toList();
        return Document.of("name", workload.label())
                .with("description", workload.description())
                .with("pace", workload.pace)
                .with("systems", measured)
                .with("ratios", withFigures(new Document(), figure -> ratio(workload, figure)));
    }

    private static Document withFigures(Document fields, Function<Figure, Optional<Double>> value) {
        for (Figure figure : Figure.values()) {
            fields.withPresent(figure.key, value.apply(figure));
        }
        return fields;
    }
}
