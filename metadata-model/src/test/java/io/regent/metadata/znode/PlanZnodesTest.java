package io.regent.metadata.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The znodes of plans and marks. */
class PlanZnodesTest {

    static Stream<Arguments> znodes() {
        return Codecs.lines("plans.txt").stream().map(line -> Arguments.of((Object[]) line.split(" ", 2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("znodes")
    void whatIsStoredIsReadAndWrittenUnchanged(String path, String data) throws BadZnodeException {
        assertThat(rewrite(path, data)).isEqualTo(data);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("znodes")
    void anythingButAnObjectWithItsFieldsIsRefused(String path, String data) {
        for (String bad : List.of("", "[]", "null", "{}", "{\"version\":1}", data.substring(0, data.length() - 1))) {
            assertThatThrownBy(() -> rewrite(path, bad), "%s", bad)
                    .isInstanceOf(BadZnodeException.class)
                    .hasMessageContaining(path);
        }
    }

    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
        /regent/marks         | "id":2                  | "id":-2               | id
        /regent/marks         | [4,5]                   | "4"                   | drained
        /regent/plan          | p-1                     | ../p                  | id
        /regent/plan          | pause                   | halt                  | command
        /regent/plan          | "bytes_per_second":1000 | "bytes_per_second":0  | bytes_per_second
        /regent/plan          | "moves_per_broker":5    | "moves_per_broker":0  | moves_per_broker
        /regent/plan          | "moves":3               | "moves":3000000000    | moves
        /regent/moves/p-1/0   | [3,1]                   | [3,3]                 | to
        /regent/moves/p-1/0   | [1,4]                   | []                    | from
        /regent/moves/p-1/0   | AAAAAAAAAAc             | !                     | topic_id
        /regent/former-orders | "partition":0           | "partition":0.5       | partition
        /regent/throttles     | /config/brokers/1       | /config/users/1       | path
        /regent/throttles     | /config/brokers/1       | /config/brokers/..    | path
        /regent/progress      | Aw==                    | !                     | settled
        """)
    void anInvalidFieldIsNamed(String path, String good, String bad, String field) {
        String data = Codecs.lines("plans.txt").stream()
                .filter(line -> line.startsWith(path + " "))
                .findFirst()
                .orElseThrow()
                .substring(path.length() + 1);

        assertThatThrownBy(() -> rewrite(path, data.replace(good, bad)))
                .isInstanceOf(BadZnodeException.class)
                .hasMessageContaining("'" + field + "'");
    }

    private static String rewrite(String path, String data) throws BadZnodeException {
        return new String(Codecs.rewrite(path, data.getBytes(StandardCharsets.UTF_8)), StandardCharsets.UTF_8);
    }
}
