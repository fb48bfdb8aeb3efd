package io.regent.lab.bench;

import io.regent.lab.report.Numbers;

/**
 * What is measured of a controller, in the order of the report. Times are in milliseconds, memory in MB of 1,048,576
 * bytes.
 */
enum ControllerFigure {
    COLD_CONTROLLER("coldRulerMs", "Takeover from a cold start: all brokers know the controller", Unit.MS),
    COLD_ALL_SENT("coldToldMs", "  all brokers know every partition", Unit.MS),
    STANDBY_CONTROLLER("standbyRulerMs", "Takeover by a standby: all brokers know the controller", Unit.MS),
    STANDBY_ALL_SENT("standbyToldMs", "  all brokers know every partition", Unit.MS),
    DEATH_LEADERS(
            "deathLeadersMs", "Failure of the leader of a third of the partitions: new leaders notified", Unit.MS),
    DEATH_ALL_SENT("deathToldMs", "  all brokers know the new leaders", Unit.MS),
    RETURN_ALL_SENT("returnToldMs", "Restart of that broker: it knows every partition", Unit.MS),
    CREATE_ANSWERED("createAnsweredMs", "Creating a large topic: response received", Unit.MS),
    CREATE_ALL_SENT("createToldMs", "  all brokers know it", Unit.MS),
    RESIDENT("residentMb", "Resident memory after a takeover", Unit.MB),
    PEAK("peakMb", "  peak since the node started", Unit.MB),
    ALTER_PARTITION("alterPartitionMs", "One AlterPartition: response received", Unit.MS),
    ALTER_PARTITION_BUSY("alterPartitionBusyMs", "  controller thread busy", Unit.MS),
    ONE_TOPIC("oneTopicMs", "Creating a one-partition topic: all brokers know it", Unit.MS),
    ONE_TOPIC_BUSY("oneTopicBusyMs", "  controller thread busy", Unit.MS),
    EMPTY_BROKER("emptyBrokerMs", "Start of an empty broker: it knows every partition", Unit.MS),
    EMPTY_BROKER_BUSY("emptyBrokerBusyMs", "  controller thread busy", Unit.MS),
    KEEP_UP_DEATH("keepUpDeathMs", "Standby during another broker failure: caught up", Unit.MS),
    KEEP_UP_DEATH_READ("keepUpDeathReadCount", "  znodes read", Unit.COUNT),
    KEEP_UP_RETURN("keepUpReturnMs", "Standby during that broker's restart: caught up", Unit.MS),
    KEEP_UP_RETURN_READ("keepUpReturnReadCount", "  znodes read", Unit.COUNT),
    KEEP_UP_CPU("keepUpCpuMs", "  CPU time for both", Unit.MS),
    KEEP_UP_CONTROLLER(
            "keepUpRulerMs", "Takeover 1 s after a broker failure: all brokers know the controller", Unit.MS),
    KEEP_UP_TAKEOVER("keepUpTakeoverMs", "  all brokers know every partition", Unit.MS),
    POWER_CUT_CONTROLLER("powerCutControllerMs", "Return after a power cut: all brokers know the controller", Unit.MS),
    POWER_CUT_ALL_SENT("powerCutLeadersMs", "  all brokers know a leader of every partition", Unit.MS),
    POWER_CUT_PEAK("powerCutPeakMb", "  peak resident memory", Unit.MB);

    /** What a figure's value counts. */
    enum Unit {
        MS,
        MB,
        COUNT
    }

    private final String jsonName;
    private final String label;
    private final Unit unit;

    ControllerFigure(String jsonName, String label, Unit unit) {
        this.jsonName = jsonName;
        this.label = label;
        this.unit = unit;
    }

    /** Whether it is only measured with {@code --keep-up} or {@code --power-cut}. */
    boolean isOptional() {
        return compareTo(KEEP_UP_DEATH) >= 0;
    }

    /** The key in the JSON file. Scripts depend on it. */
    String jsonName() {
        return jsonName;
    }

    String label() {
        return label;
    }

    Unit unit() {
        return unit;
    }

    String format(double value) {
        return switch (unit) {
            case MS -> Numbers.precise(value);
            case MB -> Numbers.mb(Math.round(value));
            case COUNT -> Numbers.rounded(value);
        };
    }
}
