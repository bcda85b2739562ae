package io.pontoon.ops.transfer.index;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.DefinitionInfo;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ReplyParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IndexInfoTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "i SCHEMA a TEXT",
        "i TEMPORARY 60 INDEXALL ENABLE LANGUAGE chinese SCHEMA a GEOSHAPE FLAT b GEOSHAPE"
            + " INDEXMISSING",
        "i SCHEMA v VECTOR SVS-VAMANA 6 TYPE FLOAT16 DIM 4 DISTANCE_METRIC IP w VECTOR SVS-VAMANA"
            + " 10 TYPE FLOAT32 DIM 8 DISTANCE_METRIC L2 COMPRESSION leanvec4x8 GRAPH_MAX_DEGREE"
            + " 41",
        "i ON HASH PREFIX 2 a: b: FILTER @n>1 LANGUAGE german SCORE 0.5 SCORE_FIELD s NOFREQS"
            + " STOPWORDS 2 x y SCHEMA t TEXT WEIGHT 2 NOSTEM WITHSUFFIXTRIE SORTABLE UNF n NUMERIC"
            + " SORTABLE NOINDEX g GEO",
        "i STOPWORDS 0 SCHEMA M AS dim TAG SEPARATOR ; CASESENSITIVE INDEXEMPTY INDEXMISSING"
            + " SORTABLE",
        "i ON JSON SCHEMA $.t AS t TAG $.v AS v VECTOR HNSW 8 TYPE FLOAT16 DIM 4 DISTANCE_METRIC IP"
            + " M 8 $.w AS w VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"
      })
  void rebuildsADefinitionFromItsDescription(String arguments) throws IOException {
    IndexDefinition definition = IndexDefinition.parse(List.of(arguments.split(" ")));
    RespWriter info = new RespWriter(256);
    info.map(DefinitionInfo.pairs(definition));
    DefinitionInfo.write(definition, info);
    Reply reply = ReplyParser.ofReplication(new ByteArrayInputStream(info.toBytes())).read();

    assertEquals(definition, IndexDefinition.parse(definition.words()));
    assertEquals(definition, IndexDefinition.parse(new IndexInfo(reply).words("i")));
  }
}
