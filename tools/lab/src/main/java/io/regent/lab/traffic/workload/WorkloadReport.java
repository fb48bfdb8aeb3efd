package io.regent.lab.traffic.workload;

import io.regent.admin.output.Document;
import io.regent.lab.paired.Ratio;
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
import java.util.stream.Stream;

/** Collects the figures of all systems, and builds tables of them. One thread. */
final class WorkloadReport {
    static final String REGENT = "Regent";
    static final String FLOOR = "floor";

    /** Above this share of a system's CPU time, its compilers show that much of its code is still slow. */
    private static final double MAX_COMPILER_PERCENT = 10;

    /** Clients that fill their cores to this share set the rate, and a faster system would show no more. */
    private static final double MAX_LOAD_BUSY_PERCENT = 90;

    /** So does a producer that waits for its buffer for this share of the time. */
    private static final double MAX_BUFFER_WAIT_PERCENT = 10;

    private final List<String> systems;
    private final Optional<String> kafka;
    private final Map<Workload, Map<String, Map<Figure, Score>>> results = new EnumMap<>(Workload.class);
    private final List<String> failures = new ArrayList<>();

    /**
     * @param systems the columns; the first one is compared with each of the others
     * @param kafka the one that the field {@code ratios} compares Regent with
     */
    WorkloadReport(List<String> systems, Optional<String> kafka) {
        this.systems = systems;
        this.kafka = kafka;
    }

    void add(Workload workload, String system, Map<Figure, Score> figures) {
        results.computeIfAbsent(workload, absent -> new LinkedHashMap<>()).put(system, figures);
    }

    void addFailure(String failure) {
        failures.add(failure);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    private boolean areClientsTheLimit(Workload workload, String system) {
        return value(workload, system, Figure.LOAD_BUSY).orElse(0.0) >= MAX_LOAD_BUSY_PERCENT
                || value(workload, system, Figure.BUFFER_WAIT).orElse(0.0) >= MAX_BUFFER_WAIT_PERCENT;
    }

    /** The tables of those of these workloads that have figures. */
    List<Block> tables(Collection<Workload> workloads) {
        return workloads.stream()
                .filter(results::containsKey)
                .map(workload -> Block.section(
                        workload.label(),
                        workload.label() + ": " + workload.description(),
                        figures(workload),
                        ratios(workload)))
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

    private Table figures(Workload workload) {
        List<Row<String>> rows = figuresOf(workload).stream()
                .map(figure -> new Row<String>(figure.label(workload), system -> cell(workload, system, figure)))
                .toList();
        return Table.of("", measured(workload), system -> system, rows);
    }

    /** The systems that have figures, in the order of the columns. */
    private List<String> measured(Workload workload) {
        return systems.stream().filter(results.get(workload)::containsKey).toList();
    }

    private List<String> peers(Workload workload) {
        return measured(workload).stream()
                .filter(system -> !system.equals(systems.getFirst()))
                .toList();
    }

    private Cell cell(Workload workload, String system, Figure figure) {
        boolean isRate = figure == Figure.SUSTAINED || figure == Figure.THROUGHPUT;
        return value(workload, system, figure)
                .map(value -> Cell.text(
                        text(value) + (isRate && areClientsTheLimit(workload, system) ? ", clients' limit" : "")))
                .orElse(Cell.NONE);
    }

    private Table ratios(Workload workload) {
        List<String> peers = peers(workload);
        List<Row<String>> rows = new ArrayList<>();
        for (Figure figure : figuresOf(workload)) {
            if (peers.stream().anyMatch(peer -> ratio(workload, peer, figure).isPresent())) {
                rows.add(new Row<>(figure.label(workload), peer -> ratioCell(workload, peer, figure)));
                if (figure == Figure.CPU) {
                    rows.add(new Row<>(
                            "  the same, from the sums of all rounds",
                            peer -> ratio(workload, peer, figure)
                                    .map(ratio -> Cell.text(factor(ratio.ofSums())))
                                    .orElse(Cell.NONE)));
                }
            }
        }
        return Table.of(Ratio.heading(systems.getFirst()), peers, peer -> peer, rows);
    }

    private List<Figure> figuresOf(Workload workload) {
        return results.get(workload).values().stream()
                .flatMap(figures -> figures.keySet().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<Score> score(Workload workload, String system, Figure figure) {
        return Optional.ofNullable(
                results.get(workload).getOrDefault(system, Map.of()).get(figure));
    }

    private Optional<Double> value(Workload workload, String system, Figure figure) {
        return score(workload, system, figure).map(Score::whole);
    }

    /** By which factor the first system is better than a peer. */
    private Optional<Ratio> ratio(Workload workload, String peer, Figure figure) {
        return score(workload, systems.getFirst(), figure)
                .flatMap(own -> score(workload, peer, figure).flatMap(other -> ratio(figure, own, other)));
    }

    private static Optional<Ratio> ratio(Figure figure, Score own, Score other) {
        return switch (figure) {
            case SUSTAINED, THROUGHPUT, YOUNG_THROUGHPUT -> own.dividedBy(other);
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
                    RESIDENT -> other.dividedBy(own);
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
                    STORED -> Optional.empty();
        };
    }

    private int rounds(Workload workload, String peer, Figure figure) {
        return score(workload, peer, figure).orElseThrow().rounds().size();
    }

    private Cell ratioCell(Workload workload, String peer, Figure figure) {
        boolean isYoung = figure == Figure.YOUNG_CPU || figure == Figure.YOUNG_P99 || figure == Figure.YOUNG_THROUGHPUT;
        boolean isCompiling = value(workload, peer, Figure.COMPILERS).orElse(0.0) > MAX_COMPILER_PERCENT;
        return ratio(workload, peer, figure)
                .map(ratio -> rounds(workload, peer, figure) > 1 ? ratio.text() : factor(ratio.median()))
                .map(text -> Cell.text(text + (isCompiling && !isYoung ? ", not warm" : "")))
                .orElse(Cell.NONE);
    }

    private static String factor(double ratio) {
        return String.format(Locale.ROOT, "%.2f", ratio);
    }

    private static String text(double value) {
        if (value == Score.NOT_SUSTAINED.whole()) {
            return "not sustained";
        }
        return value < 100 && value != Math.rint(value)
                ? String.format(Locale.ROOT, "%.1f", value)
                : Numbers.rounded(value);
    }

    private Document fields(Workload workload) {
        List<Document> measured = measured(workload).stream()
                .map(system -> withFigures(
                        Document.of("name", system),
                        figure -> value(workload, system, figure).filter(Double::isFinite)))
                .toList();
        Optional<String> peer = kafka.filter(_ -> systems.getFirst().equals(REGENT));
        return Document.of("name", workload.label())
                .with("description", workload.description())
                .with("pace", workload.pace)
                .with("systems", measured)
                .with(
                        "ratios",
                        withFigures(
                                new Document(),
                                figure -> peer.flatMap(name -> ratio(workload, name, figure))
                                        .map(Ratio::median)))
                .with(
                        "comparisons",
                        peers(workload).stream()
                                .flatMap(each -> comparisons(workload, each))
                                .toList());
    }

    private Stream<Document> comparisons(Workload workload, String peer) {
        return figuresOf(workload).stream()
                .flatMap(figure -> ratio(workload, peer, figure).stream()
                        .map(ratio -> Document.of("system", peer)
                                .with("figure", figure.key)
                                .with("rounds", rounds(workload, peer, figure))
                                .with("median", ratio.median())
                                .with("lowerQuartile", ratio.lowerQuartile())
                                .with("upperQuartile", ratio.upperQuartile())
                                .with("ofSums", ratio.ofSums())));
    }

    private static Document withFigures(Document fields, Function<Figure, Optional<Double>> value) {
        for (Figure figure : Figure.values()) {
            fields.withPresent(figure.key, value.apply(figure));
        }
        return fields;
    }
}
