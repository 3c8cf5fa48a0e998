package dev.staffetta.dav.xml;

import static dev.staffetta.dav.xml.XmlNames.dav;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

final class XmlTest {
  private static XmlElement parse(String xml) {
    return XmlParser.parse(ByteString.fromString(xml), 1000);
  }

  @Test
  void namespacesAttributesAndMixedContentSurviveWriting() {
    XmlElement tree =
        parse(
            "<a xmlns='urn:&quot;1' xmlns:p='urn:2' p:b='&#9;&#10;&lt;' xml:lang='it'>one&#13;\n<p:c><a/><d xmlns=''><a xmlns='DAV:'/></d></p:c><a/><![CDATA[<&]]>]]&gt;😀</a>");
    assertThat(tree.text()).isEqualTo("one\r\n<&]]>😀");
    assertThat(parse(tree.toString())).isEqualTo(tree);
    assertThat(XmlParser.parse(XmlWriter.document(tree), 1000)).isEqualTo(tree);
  }

  @Test
  void charactersThatAreInvalidInXmlAreReplaced() {
    ByteString text =
        ByteString.fromString("a\0\013\uFFFE\uFFFF\uFFFCb")
            .concat(ByteString.fromInts(0xE9, 'c', 0xEF));
    assertThat(XmlParser.parse(XmlWriter.document(XmlElement.of(dav("a"), text)), 1).text())
        .isEqualTo("a????\uFFFCb?c?".replace('?', '\uFFFD'));
  }

  @Test
  void eachLimitHasItsOwnMessage() {
    Map.of(
            "<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>",
            "DTD",
            "<!DOCTYPE a SYSTEM 'missing.dtd'><a/>",
            "DTD",
            "<a>".repeat(33),
            "nested",
            "<a>" + "<b/>".repeat(1000),
            "more than 1000",
            "<?xml version='1.1'?><a/>",
            "XML 1.0",
            "<?xml version='1.0' encoding='none'?><a/>",
            "malformed",
            "<p:a/>",
            "malformed",
            "",
            "malformed")
        .forEach(
            (xml, message) ->
                assertThatThrownBy(() -> parse(xml))
                    .isInstanceOf(XmlException.class)
                    .hasMessageContaining(message));
  }
}
