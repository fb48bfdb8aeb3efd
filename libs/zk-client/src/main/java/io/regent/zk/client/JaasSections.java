package io.regent.zk.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;

/**
 * Adds sections to the JVM's JAAS configuration, the only place where ZooKeeper looks for a login. Each distinct entry
 * gets a section of its own, so nodes in one JVM can have different logins. The sections of the JAAS file stay visible.
 * Thread-safe.
 */
public final class JaasSections extends Configuration {

    private static final Map<Password, String> NAMES = new HashMap<>();
    private static final Map<String, AppConfigurationEntry> ENTRIES = new ConcurrentHashMap<>();

    private final Configuration file;

    private JaasSections(Configuration file) {
        this.file = file;
    }

    /**
     * The name of a section that holds this entry.
     *
     * @param key the configuration key of the entry, for error messages
     * @throws ConfigException if the entry is invalid; the message does not quote the entry
     */
    public static synchronized String add(String key, Password entry) {
        String name = NAMES.get(entry);
        if (name == null) {
            name = "RegentZooKeeper" + NAMES.size();
            ENTRIES.put(name, parse(key, entry));
            NAMES.put(entry, name);
        }
        if (!(current() instanceof JaasSections)) {
            setConfiguration(new JaasSections(current()));
        }
        return name;
    }

    /**
     * Whether the JVM's JAAS configuration has this section.
     *
     * @throws ConfigException if the JAAS file cannot be read
     */
    public static boolean exists(String name) {
        return current().getAppConfigurationEntry(name) != null;
    }

    private static Configuration current() {
        try {
            return getConfiguration();
        } catch (SecurityException e) {
            // The parser's message quotes the file, so it is left out.
            throw new ConfigException(JaasUtils.JAVA_LOGIN_CONFIG_PARAM + "="
                    + System.getProperty(JaasUtils.JAVA_LOGIN_CONFIG_PARAM)
                    + ": the file is missing, cannot be read, or is not a valid JAAS file");
        }
    }

    private static AppConfigurationEntry parse(String key, Password entry) {
        try {
            return JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, entry))
                    .configurationEntries()
                    .getFirst();
        } catch (IllegalArgumentException | KafkaException e) {
            // The parser's message quotes the entry, so it is left out.
            throw new ConfigException(key + ": the value must be one JAAS entry of an allowed login module, in the form"
                    + " <class> required <option>=\"<value>\" ...;");
        }
    }

    @Override
    public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
        AppConfigurationEntry added = ENTRIES.get(name);
        return added == null ? file.getAppConfigurationEntry(name) : new AppConfigurationEntry[] {added};
    }

    @Override
    public void refresh() {
        file.refresh();
    }
}
