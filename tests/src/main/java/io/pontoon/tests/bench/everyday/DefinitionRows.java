package io.pontoon.tests.bench.everyday;

import io.pontoon.tests.bench.everyday.Row.Side;
import io.pontoon.tests.bench.harness.Run;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/** The {@link Everyday} benchmarks that add definitions in bulk, which must take linear time. */
@NullMarked
final class DefinitionRows {
  private static final String INDEX = "index";

  private DefinitionRows() {}

  static List<Scene> scenes(Run run) {
    return List.of(
        new Scene(
            _ -> {},
            bulk(
                "ft-synupdate",
                "FT.SYNUPDATEs of three words",
                run.scaled(7_500),
                (to, i) ->
                    to.ftSynUpdate(INDEX, "g" + i, word(3 * i), word(3 * i + 1), word(3 * i + 2))),
            bulk(
                "ft-dictadd",
                "FT.DICTADDs",
                run.scaled(1_000),
                (to, i) -> to.ftDictAdd("words", word(i))),
            bulk(
                "ft-sugadd",
                "FT.SUGADDs",
                run.scaled(10_000),
                (to, i) -> to.ftSugAdd("suggestions", word(i), 1)),
            bulk(
                "ft-aliasadd",
                "FT.ALIASADDs",
                run.scaled(200),
                (to, i) -> to.ftAliasAdd("alias" + i, INDEX)),
            bulk("ft-create", "FT.CREATEs", run.scaled(96), (to, i) -> create(to, INDEX + i)),
            bulk(
                "ft-alter",
                "FT.ALTERs of one index",
                run.scaled(48),
                (to, i) -> to.ftAlter(INDEX, List.of(TagField.of("field" + i))))));
  }

  private static Row bulk(String name, String what, int size, ObjIntConsumer<Pipeline> step) {
    return Row.linear(
        name,
        "%,d pipelined " + what,
        size,
        count ->
            new Side(
                client -> {
                  client.flush();
                  client.call(to -> create(to, INDEX));
                },
                client -> client.pipelined(count, step)));
  }

  private static void create(Pipeline to, String index) {
    to.ftCreate(
        index,
        new FTCreateParams().prefix(index + ":"),
        List.of(TextField.of("title"), TagField.of("kind"), NumericField.of("price")));
  }

  /**
   * Returns a word of about seven characters that is unique for the number. The words do not sort
   * like their numbers.
   */
  private static String word(int number) {
    return Integer.toUnsignedString(number * 0x9e3779b1, Character.MAX_RADIX);
  }
}
