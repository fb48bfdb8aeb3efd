package io.regent.admin.inventory;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.regent.admin.output.Cells;
import io.regent.admin.output.Document;
import io.regent.admin.output.JsonValues;
import io.regent.admin.output.TextTable;
import io.regent.admin.reading.Software;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All nodes of a cluster, as {@code regent brokers} prints them. Immutable. */
public final class NodeList {
    private final List<NodeEntry> nodes;
    private final Optional<Integer> controller;
    private final List<String> notes;
    private final Map<Software, List<Integer>> byVersion = new LinkedHashMap<>();
    private final List<Integer> withoutVersion = new ArrayList<>();

    /** @param notes a sentence for each reason why the list may be incomplete */
    NodeList(List<NodeEntry> nodes, Optional<Integer> controller, List<String> notes) {
        this.nodes = nodes;
        this.controller = controller;
        this.notes = notes;
        for (NodeEntry node : nodes) {
            if (node.version().isPresent()) {
                byVersion
                        .computeIfAbsent(node.software().orElseThrow(), same -> new ArrayList<>())
                        .add(node.id());
            } else {
                withoutVersion.add(node.id());
            }
        }
    }

    public List<String> lines() {
        TextTable table =
                new TextTable("ID", "ADDRESS", "RACK", "ROLE", "SOFTWARE", "VERSION", "STATE", "LEADERS", "REPLICAS");
        nodes.forEach(node -> table.row(cells(node)));
        List<String> lines = new ArrayList<>(table.lines());
        lines.add("");
        for (NodeEntry node : nodes) {
            node.reason().ifPresent(why -> lines.add("Cannot ask node " + node.id() + ": " + why + "."));
            // A broker that is missing from the metadata is asked only if it is registered.
            if (node.state() == NodeEntry.State.DOWN && node.reason().isPresent()) {
                lines.add("Broker " + node.id() + " " + Registry.STILL_REGISTERED + ".");
            }
        }
        lines.addAll(notes);
        lines.add(verdict());
        return lines;
    }

    private String[] cells(NodeEntry node) {
        Optional<String> role = node.role().map(JsonValues::word);
        return new String[] {
            Integer.toString(node.id()),
            node.address().orElse(Cells.UNKNOWN),
            node.rack()
                    .orElse(
                            node.address().isPresent()
                                            && (node.state() != NodeEntry.State.DOWN
                                                    || node.reason().isPresent())
                                    ? Cells.NONE
                                    : Cells.UNKNOWN),
            controller.equals(Optional.of(node.id()))
                    ? role.map(known -> known + ", ").orElse("") + "active controller"
                    : role.orElse(Cells.UNKNOWN),
            node.software().map(Software::name).orElse(Cells.UNKNOWN),
            node.version().orElse(Cells.UNKNOWN),
            String.join(
                    ", ",
                    Iterables.concat(
                            List.of(JsonValues.word(node.state())), node.marks().orElse(List.of()))),
            Integer.toString(node.leaders()),
            Integer.toString(node.replicas())
        };
    }

    /** Whether the nodes run different releases; empty if a range or an unknown version leaves that open. */
    private Optional<Boolean> versionsDiffer() {
        long programs = nodes.stream()
                .flatMap(node -> node.software().stream())
                .map(Software::name)
                .distinct()
                .count();
        if (programs > 1 || byVersion.size() > 1) {
            return Optional.of(true);
        }
        boolean areAllExact =
                withoutVersion.isEmpty() && byVersion.keySet().stream().allMatch(Software::isExact);
        return areAllExact ? Optional.of(false) : Optional.empty();
    }

    private String verdict() {
        if (byVersion.size() == 1 && withoutVersion.isEmpty()) {
            Software only = Iterables.getOnlyElement(byVersion.keySet());
            return "All listed nodes run " + only.text()
                    + (only.isExact() ? "." : ", and do not tell their exact versions.");
        }
        if (byVersion.size() == 1 && versionsDiffer().isEmpty()) {
            Software only = Iterables.getOnlyElement(byVersion.keySet());
            if (only.isExact()) {
                return "The nodes that tell their version run " + only.text() + "; it is unknown on "
                        + Cells.list(withoutVersion) + ".";
            }
        }
        List<String> parts = new ArrayList<>();
        byVersion.forEach((software, ids) -> parts.add(software.text() + " on " + Cells.list(ids)));
        if (!withoutVersion.isEmpty()) {
            parts.add("unknown on " + Cells.list(withoutVersion));
        }
        return (versionsDiffer().orElse(false) ? "Versions differ: " : "Versions may differ: ")
                + String.join("; ", parts) + ".";
    }

    public Document document() {
        return Document.of("controller", controller)
                .with("versionsDiffer", versionsDiffer())
                .with("nodes", Lists.transform(nodes, NodeEntry::document))
                .with("notes", notes);
    }
}
