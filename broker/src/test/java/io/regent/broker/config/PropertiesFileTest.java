package io.regent.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PropertiesFileTest {

    /** As if saved in UTF-8; the sign of a paragraph stands for a line end. */
    private static PropertiesFile saved(String text) {
        byte[] bytes = text.replace('\u00b6', '\n').getBytes(StandardCharsets.UTF_8);
        return PropertiesFile.parse("server.properties", new String(bytes, StandardCharsets.ISO_8859_1), Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            log.dirs=/hunter2 # fast disk                      | the value of log.dirs includes the comment
            zookeeper.connect=hunter2:2181/kafka\t#test        | the value of zookeeper.connect includes the comment
            broker.rack= # hunter2                             | the value of broker.rack includes the comment
            ssl.key.password=hunter2 # old                     | the value of ssl.key.password includes the comment
            log.dirs=/a, ~/hunter2                             | the value of log.dirs has a ~
            log.dirs=C:\\hunter2\\temp\\new                    | the value of log.dirs loses a backslash
            ssl.key.password=hunter2\\$                        | the value of ssl.key.password loses a backslash
            ssl.principal.mapping.rules=RULE:(\\w+)/hunter2/   | the value of ssl.principal.mapping.rules loses a backslash
            log.dirs=/hunter2,\\ \u00b6/b                      | the value of log.dirs does not continue
            log.dirs=/a\\\u00b6ssl.key.password=hunter2        | the value of log.dirs includes the line with ssl.key.password
            dataDir=/hunter2\\\u00b6clientPort=2181            | the value of dataDir includes the line with clientPort
            sasl.jaas.config=M required a="hunter2"; \\\u00b6broker.id=1 | the value of sasl.jaas.config includes the line with broker.id
            ssl.key.password="hunter2"                         | the value of ssl.key.password includes the quotes
            broker.rack='hunter2'                              | the value of broker.rack includes the quotes
            log.dirs=$HOME/hunter2                             | the value of log.dirs has a variable
            log.dirs=${env:hunter2}                            | the value of log.dirs has a variable
            sasl.jaas.config=M required password="${hunter2}"; | the value of sasl.jaas.config has a variable
            broker.rack=K\u00f6ln hunter2                      | broker.rack has a no-break space or a character in UTF-8
            broker.rack\u00a0=hunter2                          | broker.rack has a no-break space
            broker.rack=hunter2\u00b6\u00b6broker.rack=b       | broker.rack is set again in line 4, which wins
            """)
    void aSurpriseIsNamedWithItsLineAndWithoutItsValue(String lines, String warning) {
        assertThat(saved("# first\r\n" + lines).warnings())
                .singleElement()
                .asString()
                .startsWith("server.properties, line 2: " + warning)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# f\u00fcr C:\\users, ~/x and $HOME # really \\\nbroker.id=1",
                "log.dirs=C:\\\\kafka\\\\temp,D:/PROGRA~1/logs#1",
                "log.dirs=/a,\\\n    /b",
                "broker.rack=K\\u00f6ln",
                "ssl.key.password=#a$b~c$D\"",
                "ssl.key.password=~/$ecret",
                "sasl.jaas.config=M required \\\n  username=\"a #b\" \\\n  oauth.client.id=\"c\" \\\n  useKeyTab=true password=\"$x\";",
                "sasl.jaas.config=M required password=\"a\\\\\" #b\\\\\\\\\" username=\"c #d\";",
                "sasl.kerberos.principal.to.local.rules=RULE:[1:$1@$0](.*@EXAMPLE\\.COM)s/@.*//,\\\n  DEFAULT",
                "ssl.principal.mapping.rules=RULE:^CN=([a-z\\-]*),OU=\\\\w+$/$1/L",
                "super.users=User:CN=a,\\\n  OU=b,\\\n  emailAddress=c",
                "metric.reporters=com.example.Outer$Inner",
                "ssl.keystore.key=-----BEGIN KEY-----\\nabcD\\\n  abcDef==\\n-----END KEY-----",
                "config.providers=env, file\nbroker.id=${file:/a:id}\nssl.key.password=${env:PASSWORD}"
            })
    void anOrdinaryFileHasNoWarning(String text) {
        assertThat(saved(text).warnings()).isEmpty();
    }

    @Test
    void whatJavaWritesHasNoWarning() throws IOException {
        Properties properties = new Properties();
        properties.putAll(Map.of("listeners", "A://b:1", "log.dirs", " C:\\f\u00fcr #1!=x"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        properties.store(bytes, "stored");
        PropertiesFile read = saved(bytes.toString(StandardCharsets.ISO_8859_1));
        assertThat(read.warnings()).isEmpty();
        assertThat(read.values()).isEqualTo(properties);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ^authorizer.class.name=hunter2\u00b6broker.id=1 | line 1: a byte order mark hides authorizer.class.name;
            ^  log.dirs = /hunter2                          | line 1: a byte order mark hides log.dirs;
            ^4lw.commands.whitelist=hunter2                 | line 1: a byte order mark hides the key;
            broker.id=1\u00b6^log.dirs=/hunter2             | line 2: a byte order mark hides log.dirs;
            """)
    void aKeyAfterAByteOrderMarkIsRefused(String lines, String refusal) {
        assertThatThrownBy(() -> saved(lines.replace('^', '\ufeff')))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("server.properties, " + refusal)
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"# log.dirs=/a\n", "#log.dirs=/a\r\n", " ! first\n", "\n", " \r\n"})
    void aByteOrderMarkBeforeACommentOrABlankLineChangesNothing(String firstLine) {
        assertThat(saved("\ufeff" + firstLine + "broker.id=1")).isEqualTo(saved("broker.id=1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void aKeyThatWasAppendedInUtf16IsRefused(String encoding) {
        byte[] appended = "zookeeper.connect=zk:2181\r\n".getBytes(Charset.forName(encoding));
        assertThatThrownBy(() -> saved("broker.id=1\n" + new String(appended, StandardCharsets.ISO_8859_1)))
                .hasMessageStartingWith("server.properties, line 2: the line is in UTF-16");
    }

    @Test
    void zeroBytesAfterTheLastLineAreNotTakenForUtf16() {
        assertThat(saved("broker.id=1\n\0\0\0\0").values()).containsEntry("broker.id", "1");
    }

    @Test
    void anOverriddenKeyHasNoWarning() {
        PropertiesFile read = PropertiesFile.parse("f", "log.dirs=~/a", Map.of("log.dirs", "/b"));
        assertThat(read).isEqualTo(new PropertiesFile(Map.of("log.dirs", "/b"), List.of()));
    }

    @Test
    void aMalformedEscapeIsRefusedWithItsLineAndKey() {
        assertThatThrownBy(() -> saved("a=b,\\\n c\rlog.dirs=C:\\users\\kafka"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("server.properties, line 3: log.dirs has a \\u without four");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16BE", "UTF-16LE", "x-UTF-16LE-BOM"})
    void utf16IsRefused(String encoding, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("saved"), "broker.id=1", Charset.forName(encoding));
        assertThatThrownBy(() -> PropertiesFile.read(file, Map.of())).hasMessageContaining(file + " is in UTF-16");
    }

    @Test
    void aPipeIsRead(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "echo broker.id=7 >\"$0\"", pipe.toString()).start();
        assertThat(PropertiesFile.read(pipe, Map.of()).values()).isEqualTo(Map.of("broker.id", "7"));
        assertThat(writer.waitFor()).isZero();
    }

    @Test
    void linesAreSplitWhereJavaSplitsThem() {
        Random random = new Random(1);
        List<String> parts = List.of("a", "b", "=", " ", "#", "!", "\\", "\\\\", "\n", "\r", "\r\n", "c=");
        for (int round = 0; round < 5_000; round++) {
            String text = random.ints(12, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining()) + "\nz";
            Map<String, String> byLines = new HashMap<>();
            PropertyLine.split(text).forEach(line -> byLines.putAll(PropertyLine.parse(line.text())));
            assertThat(byLines).as(text).isEqualTo(PropertyLine.parse(text));
        }
    }
}
