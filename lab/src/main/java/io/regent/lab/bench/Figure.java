package io.regent.lab.bench;

/** What is measured of a controller, in the order of the report. Times are in milliseconds, memory in MB of 1,048,576 bytes. */
enum Figure {
    COLD_CONTROLLER("coldRulerMs", "Takeover from a cold start: all brokers know the controller", Unit.MS),
    COLD_ALL_SENT("coldToldMs", "  all brokers know every partition", Unit.MS),
    STANDBY_CONTROLLER("standbyRulerMs", "Takeover by a standby: all brokers know the controller", Unit.MS),
    STANDBY_ALL_SENT("standbyToldMs", "  all brokers know every partition", Unit.MS),
    DEATH_LEADERS("deathLeadersMs", "Death of the broker that leads a third: new leaders know their role", Unit.MS),
    DEATH_ALL_SENT("deathToldMs", "  all brokers know the new leaders", Unit.MS),
    RETURN_ALL_SENT("returnToldMs", "Its return: it knows every partition", Unit.MS),
    CREATE_ANSWERED("createAnsweredMs", "Topic of many partitions: answered", Unit.MS),
    CREATE_ALL_SENT("createToldMs", "  all brokers know it", Unit.MS),
    RESIDENT("residentMb", "Resident memory after a takeover", Unit.MB),
    PEAK("peakMb", "  its peak since the node started", Unit.MB),
    ALTER_PARTITION("alterPartitionMs", "One AlterPartition: answered", Unit.MS),
    ALTER_PARTITION_BUSY("alterPartitionBusyMs", "  the controller's thread was busy", Unit.MS),
    ONE_TOPIC("oneTopicMs", "One topic of one partition: all brokers know it", Unit.MS),
    ONE_TOPIC_BUSY("oneTopicBusyMs", "  the controller's thread was busy", Unit.MS),
    EMPTY_BROKER("emptyBrokerMs", "Start of an empty broker: it knows every partition", Unit.MS),
    EMPTY_BROKER_BUSY("emptyBrokerBusyMs", "  the controller's thread was busy", Unit.MS),
    KEEP_UP_DEATH("keepUpDeathMs", "A standby beside another such death: current again", Unit.MS),
    KEEP_UP_DEATH_READ("keepUpDeathReadCount", "  znodes that it read", Unit.COUNT),
    KEEP_UP_RETURN("keepUpReturnMs", "A standby beside the return: current again", Unit.MS),
    KEEP_UP_RETURN_READ("keepUpReturnReadCount", "  znodes that it read", Unit.COUNT),
    KEEP_UP_CPU("keepUpCpuMs", "  its processor time for both", Unit.MS),
    KEEP_UP_CONTROLLER(
            "keepUpRulerMs", "Takeover a second after such a death: all brokers know the controller", Unit.MS),
    KEEP_UP_TAKEOVER("keepUpTakeoverMs", "  all brokers know every partition", Unit.MS);

    /** What a figure's value counts. */
    enum Unit {
        MS,
        MB,
        COUNT
    }

    private final String jsonName;
    private final String label;
    private final Unit unit;

    Figure(String jsonName, String label, Unit unit) {
        this.jsonName = jsonName;
        this.label = label;
        this.unit = unit;
    }

    /** Whether it is only measured with {@code --keep-up}. */
    boolean isOptional() {
        return compareTo(KEEP_UP_DEATH) >= 0;
    }

    /** The field in the JSON file, which scripts read: it stays as it is. */
    String jsonName() {
        return jsonName;
    }

    String label() {
        return label;
    }

    Unit unit() {
        return unit;
    }
}
