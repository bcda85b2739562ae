package io.pontoon.node.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.command.Limits;
import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.dataformat.cbor.CBORFactory;

/** Mutated documents, paths and dumps. The long tests run many more inputs. */
class JsonFuzzTest {
  private static final int INPUTS = Integer.getInteger("hostile.inputs", 1500);
  private static final String[] TOKENS =
      ("$ @ . .. * [ ] { } ( ) ? , : ' \" \\ \\u \\ud800 ! && || == < =~ - + 0 1 00 .0 e E e-400"
              + " e999 99999999999999999999 true null é \t (?i) {9} [?(@ a")
          .split(" ", -1);
  private static final String[] COMMANDS = {
    "GET",
    "DEL",
    "CLEAR",
    "TOGGLE",
    "RESP",
    "OBJKEYS",
    "ARRPOP",
    "SET [1]",
    "MERGE {\"a\":null}",
    "NUMPOWBY 9",
    "STRAPPEND \"s\"",
    "ARRINSERT -1 0",
    "ARRTRIM 1 -9223372036854775808",
    "ARRINDEX 1 9223372036854775807"
  };

  private final Documents documents = new Documents(new Limits(1 << 20, 1 << 20, 4 << 20, 100_000));
  private final SplittableRandom random = new SplittableRandom(Long.getLong("json.seed", 1));

  @AfterEach
  void close() {
    documents.close();
  }

  private String mutated(String text) {
    List<String> pieces = new ArrayList<>(text.codePoints().mapToObj(Character::toString).toList());
    for (int left = random.nextInt(4); left > 0; left--) {
      int at = random.nextInt(pieces.size());
      pieces.set(
          at,
          (random.nextBoolean() ? pieces.get(at) : "")
              + (random.nextInt(3) == 0 ? "" : TOKENS[random.nextInt(TOKENS.length)]));
    }
    return String.join("", pieces);
  }

  @Test
  void theParserAgreesWithJackson() {
    for (int i = 0; i < INPUTS; i++) {
      String text = mutated(Model.text(Model.random(random, random.nextInt(12))));
      String reply = documents.run("JSON.SET", "k", "$", text);
      if (reply.contains("lone surrogate") || reply.contains("out of range")) {
        continue; // Jackson accepts such input; Redis does not.
      }
      String expected;
      try {
        expected = Model.text(Model.parse(text));
      } catch (JacksonException | IllegalArgumentException invalid) {
        assertTrue(reply.matches("-ERR .* at line 1 column [0-9]+"), text + " got " + reply);
        continue;
      }
      assertEquals("+OK", reply, text);
      assertEquals(expected, Model.text(Model.parse(documents.text("JSON.GET", "k"))), text);
    }
  }

  /**
   * JSON values are compared by their text, so each double must have one stored text, however the
   * client wrote it.
   */
  @Test
  void everyDoubleHasOneTextThatReadsBackExactly() {
    for (int i = 0; i < INPUTS; i++) {
      String decimal =
          random.nextLong(1L << random.nextInt(56))
              + "."
              + "0".repeat(random.nextInt(7))
              + random.nextLong(1L << random.nextInt(56));
      double number =
          i % 2 == 0
              ? Double.parseDouble(decimal)
              : Double.longBitsToDouble(random.nextLong(0x7ffL << 52));
      String exponent = new BigDecimal(number).toString().replaceFirst("^[0-9.]+$", "$0e0");
      documents.run("JSON.MSET", "a", "$", i % 2 == 0 ? decimal : "" + number, "b", "$", exponent);
      assertEquals(number, Double.parseDouble(documents.text("JSON.GET", "a")));
      assertEquals(documents.text("JSON.GET", "b"), documents.text("JSON.GET", "a"));
    }
  }

  @Test
  void anyPathGetsAReplyAndAnErrorChangesNothing() {
    for (int i = 0; i < INPUTS; i++) {
      Object model = Model.random(random, i % 50 == 0 ? 600 : 20);
      documents.run("JSON.SET", "k", "$", Model.text(model));
      documents.store.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
      String path =
          mutated(
              ModelPath.random(random, model).text()
                  + (i % 4 == 0 ? "[?(@=~'a+[b-é]{2}'||$.a>=@)]" : ""));
      List<String> words =
          new ArrayList<>(
              List.of(("JSON." + COMMANDS[random.nextInt(COMMANDS.length)]).split(" ", -1)));
      words.addAll(
          1, List.of("k", random.nextInt(4) == 0 && !path.isEmpty() ? path.substring(1) : path));
      documents.store.resp3 = random.nextBoolean();
      long grown = documents.store.keyspace.traffic().grown();
      String before = documents.text("JSON.GET", "k");
      if (documents.run(words.toArray(String[]::new)).startsWith("-")) {
        assertEquals(before, documents.text("JSON.GET", "k"), words.toString());
        assertEquals(grown, documents.store.keyspace.traffic().grown());
      } else if (documents.run("EXISTS", "k").equals(":1")) {
        Model.parse(documents.text("JSON.GET", "k"));
      }
    }
  }

  @Test
  void anyRegularExpressionEndsWithAReply() {
    String[] parts =
        "( ) (?i) (?: (?P<n> [ ] [^ - | * + ? {2} {0,9} {99} { } ^ $ . a K ß \u1c7f \u1c89 一 \\\\ \\Q \\E \\pL \\W \\x{1c80} [:alpha:]"
            .split(" ", -1);
    documents.run("JSON.SET", "k", "$", "[\"aKß一\"]");
    for (int i = 0; i < INPUTS; i++) {
      String pattern =
          random
              .ints(random.nextInt(10), 0, parts.length)
              .mapToObj(n -> parts[n])
              .collect(Collectors.joining());
      String reply = documents.text("JSON.GET", "k", "$[?(@=~'" + pattern + "')]");
      assertTrue(reply.startsWith("[") || reply.startsWith("-ERR"), pattern);
    }
  }

  @Test
  void cborIsReadAsJacksonWritesItOrRefused() {
    for (int i = 0; i < INPUTS; i++) {
      Object model = Model.random(random, random.nextInt(30));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (JsonGenerator out =
          new CBORFactory().createGenerator(ObjectWriteContext.empty(), bytes)) {
        write(model, out);
      }
      byte[] cbor = bytes.toByteArray();
      assertEquals("+OK", JsonDumpsTest.restore(documents, 4, cbor));
      assertEquals(Model.text(model), Model.text(Model.parse(documents.text("JSON.GET", "k"))));
      byte[] damaged = i % 4 == 0 ? Model.text(model).getBytes(StandardCharsets.UTF_8) : cbor;
      damaged[random.nextInt(damaged.length)] =
          (byte) (random.nextInt(4) == 0 ? 0xd8 : random.nextInt());
      String reply = JsonDumpsTest.restore(documents, i % 4 == 0 ? 3 : 4, damaged);
      assertTrue(reply.equals("+OK") || reply.equals("-ERR Bad data format"), reply);
      Model.parse(documents.text("JSON.GET", "k"));
    }
  }

  private static void write(Object value, JsonGenerator out) {
    switch (value) {
      case Map<?, ?> object -> {
        out.writeStartObject(object, object.size());
        object.forEach((name, member) -> write(member, out.writeName((String) name)));
        out.writeEndObject();
      }
      case List<?> array -> {
        out.writeStartArray(array, array.size());
        array.forEach(element -> write(element, out));
        out.writeEndArray();
      }
      case String string -> out.writeString(string);
      case Long integer -> out.writeNumber(integer);
      case Double number -> out.writeNumber(number);
      case Boolean bool -> out.writeBoolean(bool);
      default -> out.writeNull();
    }
  }
}
