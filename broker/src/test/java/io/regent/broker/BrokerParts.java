package io.regent.broker;

import java.lang.reflect.Field;
import java.util.Collection;

/** Finds the parts of a running broker, which it does not hand out. */
final class BrokerParts {
    private BrokerParts() {}

    /** The part of this class on the broker's shutdown stack. */
    static <T> T find(BrokerServer broker, Class<T> type) throws ReflectiveOperationException {
        for (Object part : (Collection<?>) field(field(broker, "parts"), "parts")) {
            Object end = field(part, "end");
            if (type.isInstance(end)) {
                return type.cast(end);
            }
        }
        throw new AssertionError("The broker has no " + type.getSimpleName());
    }

    static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
