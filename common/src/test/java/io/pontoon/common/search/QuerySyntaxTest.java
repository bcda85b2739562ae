package io.pontoon.common.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.query.Explanation;
import io.pontoon.common.search.query.QuerySettings;
import io.pontoon.common.search.query.SearchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How definitions and queries are parsed, and what their errors say. */
class QuerySyntaxTest {
  private static final IndexDefinition INDEX =
      define(
          "i SCHEMA t TEXT u TEXT NOSTEM g TAG n NUMERIC p GEO"
              + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC COSINE");

  @Test
  void precedenceDependsOnTheDialect() {
    assertTree("UNION { INTERSECT { w x } INTERSECT { y z } }", "w x | y z", 1);
    assertTree("INTERSECT { UNION { w x } y }", "w | \"x\" y", 1);
    assertTree("UNION { w INTERSECT { EXACT { x } y } }", "w | \"x\" y", 2);
    assertTree("INTERSECT { NOT{ INTERSECT { w x } } NOT{ y } }", "-w x -y", 1);
    assertTree("INTERSECT { NOT{ w } x OPTIONAL{ y } }", "-w x ~y", 2);
    assertTree("@t:UNION { @t:x @t:y }", "@t:x|y", 1);
    assertTree("TAG:@g { x }", "@g:{x}}}", 1);
    assertEquals("705\n", Explanation.of(List.of("705"), INDEX, 2));
    assertTree("UNION { @t|u:x y }", "@t|u:x|y", 2);
  }

  @Test
  void everyKindOfClauseIsExplained() {
    assertTree("TAG:@g { INTERSECT { b c } PREFIX{de*} F-1 }", "@g:{b c | de* | 'F-1'}", 2);
    assertTree("NUMERIC {-1.500000 < @n <= inf}", "@n:[(-1.5 +inf]", 1);
    assertTree("NOT{ NUMERIC {-3.000000 <= @n <= -3.000000} }", "@n!=-$three", 2);
    assertTree("GEO p:{1.000000,2.000000 --> 3.000000 km}", "@p:[1 2 $three KM]", 2);
    assertTree("INTERSECT { FUZZY{x} INFIX{*yz*} WILDCARD{b?} }", "%%x%% *yz* w'b?'", 2);
    assertTree(
        "INTERSECT { x y } => { $weight: 0.5; $slop: 2; $inorder: true; }",
        "(x y)=>{$weight:0.5; $slop:2; $inorder:true;}",
        2);
    assertTree(
        "VECTOR { TAG:@g { x } } => {K=3 nearest vectors to `$q` in vector index associated with"
            + " field @v, EF_RUNTIME = 9, yields distance as `d`}",
        "@g:{x}=>[KNN $three @v $q EF_RUNTIME 9 AS d]",
        2);
    assertEquals(
        "UNION {\n  running\n  +run(expanded)\n  run(expanded)\n}\n",
        Explanation.of(List.of("Running"), INDEX, 1));
  }

  @Test
  void errorsNameTheirCause() {
    assertError("Syntax error at offset 6 near x", "@g:{x -y}");
    assertError("Syntax error", "@n:[1 two]");
    assertError("Syntax error", "(x");
    assertError("Syntax error", "*=>[KNN 1 @v $q]", "DIALECT", "1");
    assertError(
        "Syntax error at offset 129 near x: Parser stack overflow. A query is limited to 128",
        "(".repeat(129) + "x");
    assertError("Expected a TEXT field at offset 0 near n", "@n:x");
    assertError("No such parameter `absent`", "@n>$absent");
    assertError(
        "Error parsing vector similarity query: query vector blob size (1)",
        "*=>[KNN 1 @v $three]");
    assertError("Property `n` already exists in schema", "*=>[KNN 1 @v $q AS n]");
    assertError("Invalid GeoFilter unit", "@p:[1 2 3 miles]");
    assertError("'ismissing' requires defining the field with 'INDEXMISSING'", "ismissing(@g)");
    assertError("Use `INDEXEMPTY`", "@g:{''}");
    assertError("Syntax error", "(*)", "DIALECT", "1");
    assertError("Syntax error", "@g:{x}}");
    assertError("Need an argument for DIALECT", "*", "DIALECT");
    assertError("DIALECT requires a non negative integer >=1 and <= 4", "*", "DIALECT", "0");
    assertError("FORMAT BINARY is not supported", "*", "FORMAT", "BINARY");
    assertError("Property `x` not loaded nor in schema", "*", "SORTBY", "x");
    assertError("LIMIT exceeds maximum of 1000000", "*", "LIMIT", "1", "1000000");
    assertError("Unknown argument `FOO`", "*", "FOO");
  }

  @Test
  void definitionsAreCheckedAndKeepTheirMeaning() {
    IndexDefinition altered =
        INDEX.alter(List.of("SCHEMA", "ADD", "x", "AS", "y", "TAG", "SORTABLE"), true);
    assertEquals(altered, IndexDefinition.parse(altered.words()));
    assertEquals("x", altered.field("y").identifier());
    assertRefused("Duplicate field in schema - t", "i SCHEMA t TEXT t TAG");
    assertRefused("Invalid field type for field `t`", "i SCHEMA t POLYGON");
    assertEquals(define("i SCHEMA t TEXT"), define("i INDEXALL DISABLE SCHEMA t TEXT"));
    assertRefused("Invalid argument for `INDEXALL`", "i INDEXALL SCHEMA t TEXT");
    assertRefused("Fields arguments are missing", "i SCHEMA");
    assertRefused("Missing mandatory parameter", "i SCHEMA v VECTOR FLAT 2 DIM 2");
    assertRefused("Bad arguments for vector similarity FLAT", "i SCHEMA v VECTOR FLAT 2 DIM 32769");
  }

  @Test
  void fieldsMayBeNamedLikeOptionsAndTypes() {
    IndexDefinition index =
        define("i SCHEMA name TEXT SORTABLE weight NUMERIC SORTABLE text TEXT")
            .alter(List.of("SCHEMA", "ADD", "nostem", "TAG"), true);
    assertEquals(
        List.of("name", "weight", "text", "nostem"),
        IndexDefinition.parse(index.words()).fields().stream().map(Field::name).toList());
  }

  @Test
  void infoKeepsThePositionsThatClientsRead() {
    RespWriter out = new RespWriter(64);
    DefinitionInfo.write(define("i PREFIX 1 p: SCHEMA x AS y TAG SORTABLE"), out);
    assertEquals(
        "+index_name +i +index_options *0 +index_definition *8 +key_type +HASH +prefixes *1 +p:"
            + " +default_score $1 1 +indexes_all +false +attributes *1 *9 +identifier +x"
            + " +attribute +y +type +TAG +SEPARATOR +, +SORTABLE ",
        ByteStrings.of(out.toBytes()).replace("\r\n", " "));
  }

  private static IndexDefinition define(String arguments) {
    return IndexDefinition.parse(List.of(arguments.split(" ")));
  }

  private static SearchRequest parse(String query, int dialect, String... options) {
    List<String> words = new ArrayList<>(List.of(query, "PARAMS", "4", "three", "3", "q", "1234"));
    words.addAll(List.of(options));
    return SearchRequest.parse(QuerySettings.addTo(words, Map.of(), false), INDEX, dialect);
  }

  private static void assertTree(String expected, String query, int dialect) {
    String tree = Explanation.of(parse(query, dialect, "VERBATIM").query());
    assertEquals(expected, tree.replaceAll("\\s+", " ").strip());
  }

  private static void assertError(String start, String query, String... options) {
    String reply = assertThrows(SearchException.class, () -> parse(query, 2, options)).reply();
    assertTrue(reply.startsWith(start), reply);
  }

  private static void assertRefused(String start, String arguments) {
    String reply = assertThrows(SearchException.class, () -> define(arguments)).reply();
    assertTrue(reply.startsWith(start), reply);
  }
}
