package io.regent.local.cluster;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Shell;
import io.regent.common.PrivateFiles;
import io.regent.local.LocalSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The files with which the users of a secured local cluster connect: one for each user and kind of client.
 *
 * <p>Immutable; any thread.
 */
public record ClientFiles(Path directory) {

    /** The ordinary user: it may produce, consume and create topics, and nothing else. */
    static final String USER = "app";

    private Path java(String user) {
        return directory.resolve(user + ".properties");
    }

    private Path kcat(String user) {
        return directory.resolve(user + ".kcat.conf");
    }

    private Path kafkaJs(String user) {
        return directory.resolve(user + ".kafkajs.cjs");
    }

    /** The admin's settings, which open ZooKeeper too. */
    static Map<String, String> adminSettings(LocalSecurity security) {
        Map<String, String> settings = new LinkedHashMap<>(security.clientSettings(LocalSecurity.ADMIN));
        settings.putAll(security.zooKeeperClientSettings());
        return settings;
    }

    void write(LocalSecurity security, String bootstrap) {
        try {
            write(security, bootstrap, LocalSecurity.ADMIN, adminSettings(security));
            write(security, bootstrap, USER, security.clientSettings(USER));
        } catch (IOException e) {
            throw new CommandFailure("cannot write the clients' files in " + directory + ": " + e.getMessage(), e);
        }
    }

    private void write(LocalSecurity security, String bootstrap, String user, Map<String, String> settings)
            throws IOException {
        String mechanism = LocalSecurity.MECHANISM.mechanismName();
        String password = security.passwordOf(user);
        PrivateFiles.write(java(user), "bootstrap.servers=" + bootstrap + "\n" + ClusterFiles.propertiesText(settings));
        PrivateFiles.write(kcat(user), """
                bootstrap.servers=%s
                security.protocol=%s
                sasl.mechanism=%s
                sasl.username=%s
                sasl.password=%s
                ssl.ca.location=%s
                """.formatted(
                        bootstrap, LocalSecurity.PROTOCOL, mechanism, user, password, security.authorityFile()));
        PrivateFiles.write(kafkaJs(user), """
                module.exports = {
                  brokers: '%s'.split(','),
                  ssl: { ca: [require('fs').readFileSync(__dirname + '/%s', 'utf8')] },
                  sasl: { mechanism: '%s', username: '%s', password: '%s' },
                };
                """.formatted(
                bootstrap, security.authorityFile().getFileName(), mechanism.toLowerCase(Locale.ROOT), user, password));
    }

    /** Where the files are, and a command for each kind. */
    public List<String> usage(String bootstrap) {
        String admin = LocalSecurity.ADMIN;
        return List.of(
                "Clients log in by " + LocalSecurity.MECHANISM.mechanismName() + " over TLS. User " + USER
                        + " may produce, consume and create topics; " + admin + " may do everything.",
                "Each has its files in " + directory + ":",
                "  Java, and --command-config: " + java(USER).getFileName() + ", "
                        + java(admin).getFileName(),
                "    "
                        + Shell.regent("acl list --bootstrap-server " + bootstrap + " --command-config "
                                + quoted(java(admin))),
                "  kcat: " + kcat(USER).getFileName() + ", " + kcat(admin).getFileName(),
                "    kcat -F " + quoted(kcat(USER)) + " -L",
                "  kafkajs: " + kafkaJs(USER).getFileName() + ", "
                        + kafkaJs(admin).getFileName(),
                "    node -e 'const a = new (require(\"kafkajs\").Kafka)(require(process.argv[1])).admin();"
                        + " a.connect().then(a.describeCluster).then(console.log).finally(a.disconnect)' "
                        + quoted(kafkaJs(USER)),
                "");
    }

    private static String quoted(Path file) {
        return Shell.quoted(file.toString());
    }
}
