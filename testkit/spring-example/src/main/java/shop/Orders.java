package shop;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Service;

/** Places orders through Kafka, and ships those that arrive. */
@Service
class Orders {
    private final KafkaTemplate<String, String> kafka;
    private final Set<String> shipped = ConcurrentHashMap.newKeySet();

    Orders(KafkaTemplate<String, String> kafka) {
        this.kafka = kafka;
    }

    /** Returns when the brokers have stored the order. */
    void place(String order) {
        kafka.send("orders", order, order).join();
    }

    @KafkaListener(topics = "orders")
    void ship(String order) {
        shipped.add(order);
    }

    Set<String> shipped() {
        return Set.copyOf(shipped);
    }
}
