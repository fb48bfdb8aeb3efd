package io.regent.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class HtmlTest {
    @Test
    void onlyElementsBecomeMarkup() {
        Html html = Html.tag("p.one.two", "<i>&", List.of(Html.tag("b", 7))).with("title", "\"><");

        assertThat(html).hasToString("<p class=\"one two\" title=\"&quot;&gt;&lt;\">&lt;i&gt;&amp;<b>7</b></p>");
    }
}
