package dev.staffetta.admin.scim.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.staffetta.admin.endpoint.AdminJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScimSyntaxTest {
  private static final String ENTERPRISE =
      "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
  private static final ObjectNode ADA =
      ResourceType.USER.normalize(
          json(
              """
      {'USERNAME':'Ada@x.example','externalId':'E1','active':'True','password':'secret','unknown':1,
       'name':{'givenName':'Ada','familyName':'King'},'title':null,'roles':[],
       'emails':[{'type':'work','value':'ada@x.example','primary':true},{'type':'home','value':'a@h.example'}]}"""));

  @Test
  void onlyKnownWritableAttributesAreKept() {
    assertThat(ADA.fieldNames())
        .toIterable()
        .containsExactlyInAnyOrder("userName", "externalId", "active", "name", "emails");
    assertThat(ADA.get("active").isBoolean()).isTrue();
  }

  @Test
  void filtersFollowTheGrammarAndTheSchema() {
    ObjectNode ada = ResourceType.USER.represent("1", ADA, 0, 3_600_000);
    assertThat(
            List.of(
                "UserName EQ 'ada@X.example'",
                "name.familyName co 'in'",
                "emails ew 'h.example'",
                "emails[type eq 'work'].value eq 'ada@x.example'",
                "urn:ietf:params:scim:schemas:core:2.0:User:userName sw 'a'",
                "name pr or title pr and active eq false",
                "not (title pr)",
                "title eq null",
                "title ne 'a \\' or ('",
                "meta.lastModified gt '1970-01-01T01:30:00+01:00'"))
        .allMatch(text -> filter(text).matches(ada));
    assertThat(
            List.of(
                "externalId eq 'e1'",
                "emails[type eq 'home' and value sw 'ada']",
                "(name pr or title pr) and active eq false",
                ENTERPRISE + ":manager eq 'x'",
                "password pr"))
        .noneMatch(text -> filter(text).matches(ada));
  }

  @Test
  void onlyEqualitiesThatEveryMatchMustSatisfyAreUsedForIndexLookups() {
    assertThat(
            filter(
                    "emails[type eq 'work'].value eq 'a' and not (id eq 'b') and (userName eq 'c' or title pr)")
                .equalities())
        .containsOnlyKeys("emails.type", "emails.value");
  }

  @Test
  void malformedAndOversizedFiltersAreRefused() {
    for (String text :
        List.of(
            "userName",
            "userName eq",
            "userName eq 'a",
            "userName is 'a'",
            "shoe pr",
            "(title pr",
            "title pr)",
            "active gt true",
            "meta.created gt 'soon'",
            "(".repeat(1900),
            "title eq '" + "\\\\".repeat(50_000) + "'")) {
      assertRefused("invalidFilter", () -> filter(text));
    }
  }

  @Test
  void patchChangesOnlyWhatItNames() {
    assertThat(
            patch(
                    "{'op':'replace','value':{'id':'2','name':{'givenName':'A'},'name.middleName':'B'}}")
                .get("name"))
        .isEqualTo(json("{'givenName':'A','middleName':'B','familyName':'King'}"));
    assertThat(
            patch("{'op':'Add','path':'phoneNumbers[type eq \\'fax\\'].value','value':'1'}")
                .get("phoneNumbers"))
        .isEqualTo(json("[{'type':'fax','value':'1'}]"));
    assertThat(
            patch("{'op':'Add','path':'" + ENTERPRISE + ":manager','value':'7'}").get(ENTERPRISE))
        .isEqualTo(json("{'manager':{'value':'7'}}"));
    assertThat(
            patch("{'op':'add','path':'emails','value':[{'value':'n@x.example','primary':true}]}")
                .findValuesAsText("primary"))
        .containsExactly("false", "true");
    assertThat(
            patch("{'op':'remove','path':'emails[type eq \\'work\\']'}").findValuesAsText("type"))
        .containsExactly("home");
    assertThat(patch("{'op':'remove','path':'emails'}").has("emails")).isFalse();
    assertThat(patch("{'op':'remove','path':'emails','value':[]}")).isEqualTo(ADA);
    assertThat(patch("{'op':'add','path':'urn:custom:2.0:User:tag','value':'x'}")).isEqualTo(ADA);
  }

  @Test
  void badOperationsGetTheirErrorType() {
    Map.of(
            "{'op':'move'}",
            "invalidSyntax",
            "{'op':'remove'}",
            "noTarget",
            "{'op':'remove','path':'userName'}",
            "mutability",
            "{'op':'add','path':'id','value':'2'}",
            "mutability",
            "{'op':'add','path':'name[','value':1}",
            "invalidPath",
            "{'op':'add','path':'active','value':'maybe'}",
            "invalidValue",
            "{'op':'replace','path':'emails[type eq \\'other\\']','value':{'value':'x'}}",
            "noTarget",
            "{'op':'add','path':'emails','value':[" + "'a',".repeat(30) + "'b']}",
            "invalidValue")
        .forEach((operation, type) -> assertRefused(type, () -> patch(operation)));
  }

  @Test
  void aQuerySelectsAttributesAndClampsItsPage() {
    ScimQuery query =
        ScimQuery.parse(
            ResourceType.USER,
            json(
                "{'attributes':'NAME, emails.type','excludedAttributes':['id','name.givenName'],'startIndex':-3,'count':'99999999999'}"));
    ObjectNode ada = ResourceType.USER.represent("1", ADA, 0, 0);
    query.project(ada);
    ada.remove("schemas");
    assertThat(ada)
        .isEqualTo(
            json(
                "{'id':'1','name':{'familyName':'King'},'emails':[{'type':'work'},{'type':'home'}]}"));
    assertThat(List.of(query.offset(), query.count())).containsExactly(0, 100);
  }

  private static void assertRefused(String type, Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOfSatisfying(
            ScimException.class, e -> assertThat(e.scimType()).as(e.getMessage()).isEqualTo(type));
  }

  private static ScimFilter filter(String text) {
    return ScimFilterParser.parse(text.replace('\'', '"'), ResourceType.USER.schema(), 100);
  }

  private static ObjectNode patch(String operation) {
    return ScimPatch.apply(ResourceType.USER, ADA, json("{'Operations':[" + operation + "]}"));
  }

  private static JsonNode json(String text) {
    return AdminJson.read(text.replace('\'', '"'), JsonNode.class);
  }
}
