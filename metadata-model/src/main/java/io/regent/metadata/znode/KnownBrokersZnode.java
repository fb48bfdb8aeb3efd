package io.regent.metadata.znode;

import io.regent.metadata.KnownBrokers;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** {@code /regent/brokers}: the last registration of each broker that a Regent controller has handled. */
public final class KnownBrokersZnode {

    public static final String PATH = "/regent/brokers";

    private static final int FORMAT_VERSION = 3;

    /** Up to this version, a controller stored a {@code min_isr} of 1 for a broker that denied its query. */
    private static final int LAST_VERSION_WITH_GUESSES = 2;

    private KnownBrokersZnode() {}

    public static byte[] encode(KnownBrokers known) {
        return Json.object(json -> {
            json.writeNumberField("version", FORMAT_VERSION);
            json.writeNumberField("controller_epoch", known.controllerEpoch());
            if (known.isCounted()) {
                json.writeNumberField("other_terms", known.otherTerms());
            }
            json.writeArrayFieldStart("brokers");
            for (Map.Entry<Integer, KnownBrokers.Entry> broker : known.brokers().entrySet()) {
                json.writeStartObject();
                json.writeNumberField("id", broker.getKey());
                json.writeNumberField("epoch", broker.getValue().epoch());
                json.writeNumberField("min_isr", broker.getValue().minIsr());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /** Reads the record. The znode has no data until a term has written it, which gives {@link KnownBrokers#NONE}. */
    public static KnownBrokers decode(byte[] data) throws BadZnodeException {
        return data == null || data.length == 0
                ? KnownBrokers.NONE
                : Json.read(PATH, data, json -> known(new JsonFieldReader(PATH, json)));
    }

    private static KnownBrokers known(JsonFieldReader fields) throws IOException, BadZnodeException {
        int version = LAST_VERSION_WITH_GUESSES;
        int controllerEpoch = KnownBrokers.NONE.controllerEpoch();
        int otherTerms = KnownBrokers.NONE.otherTerms();
        SortedMap<Integer, KnownBrokers.Entry> brokers = new TreeMap<>();
        while (fields.next()) {
            switch (fields.name()) {
                case "version" -> version = fields.integer();
                case "controller_epoch" -> controllerEpoch = fields.integer();
                case "other_terms" -> otherTerms = fields.integer();
                case "brokers" ->
                    fields.list(() -> broker(fields.object()))
                            .forEach(each -> brokers.put(each.getKey(), each.getValue()));
                default -> fields.skip();
            }
        }
        if (version <= LAST_VERSION_WITH_GUESSES) {
            brokers.replaceAll((id, entry) ->
                    entry.minIsr() == 1 ? new KnownBrokers.Entry(entry.epoch(), KnownBrokers.UNKNOWN_MIN_ISR) : entry);
        }
        return new KnownBrokers(controllerEpoch, otherTerms, brokers);
    }

    private static Map.Entry<Integer, KnownBrokers.Entry> broker(JsonFieldReader fields)
            throws IOException, BadZnodeException {
        int id = -1;
        long epoch = -1;
        int minIsr = KnownBrokers.UNKNOWN_MIN_ISR;
        while (fields.next()) {
            switch (fields.name()) {
                case "id" -> id = fields.integer(0);
                case "epoch" -> epoch = fields.number(0, Long.MAX_VALUE);
                case "min_isr" -> minIsr = fields.integer(0);
                default -> fields.skip();
            }
        }
        if (id < 0 || epoch < 0) {
            throw fields.missing(id < 0 ? "id" : "epoch");
        }
        return Map.entry(id, new KnownBrokers.Entry(epoch, minIsr));
    }
}
