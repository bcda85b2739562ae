package io.pontoon.common.search.expression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExpressionTest {
  private static final List<String> NAMES = List.of("n", "digits", "text", "a b", "missing");

  @Test
  void operatorsBindAsInRedis() {
    check("1 + 2 * 3", "7");
    check("2 ^ 3 ^ 2", "512");
    check("2 * 3 ^ 2", "18");
    check("-2 ^ 2", "4");
    check("10 - 3 - 2", "5");
    check("@n-1", "6");
    check("-54775808 % -5", "-3");
    check("7.5 % 2", "1.5");
    check("1 || 0 && 0", "1");
    check("!1 == 2", "1");
    check("!0 && 0", "0");
    check("@digits * 2", "25");
    check("0 && @missing", "0");
    check("@a\\ b", "1");
  }

  @Test
  void comparisonsConvertToNumbersIfOneSideIsOne() {
    check("@digits == 12.5", "1");
    check("@digits > 9", "1");
    check("@digits > '9'", "0");
    check("@text == 1", "0");
    check("@text != 1", "1");
    check("NULL < -inf", "1");
    check("NULL == NULL", "1");
    fails("@text < 1", "Error converting string 'Hello World' to number");
  }

  @Test
  void numbersHaveTwelveDigitsUnlessWhole() {
    check("1 / 3", "0.333333333333");
    check("0.1 + 0.2", "0.3");
    check("637387878524969984", "637387878524969984");
    check("1e20", "1e+20");
    check("1 / 100000", "1e-05");
    check("1 / 0", "inf");
    check("sqrt(@text)", "nan");
    check("log2(536870912) == 29", "1");
    check("log2(10)", "3.32192809489");
    check("log2(0)", "-inf");
    check("floor(-1.5) + ceil(1.2) + abs(-3) + exp(0) + log(1)", "4");
  }

  @Test
  void stringFunctions() {
    check("UPPER(@text)", "HELLO WORLD");
    check("lower(@text)", "hello world");
    check("lower(1)", "null");
    check("substr(@text, 6, 100)", "World");
    check("substr(@text, -5, -1)", "Worl");
    check("substr(@text, 50, 2)", "");
    check("contains('abababa', 'aba')", "3");
    check("contains('aabaaab', 'aab')", "2");
    check("contains('abc', '')", "4");
    check("startswith(@text, \"Hell\") + strlen(@text)", "12");
    check("format('%s|%s|100%%|%s', @text, 1.5, NULL)", "Hello World|1.5|100%|(null)");
    check("split('hello world,  foo,,,bar,')", "[hello world, foo, bar]");
    check("split('hello world,  foo,,,bar,', ' ', ',')", "[hello, world, foo,,,bar]");
    check("to_str(@n) == '7' && to_number(@digits) == 12.5", "1");
    check("'it\\'s'", "it's");
    check("case(exists(@missing), @missing, 'none')", "none");
    check("ismissing(@missing) && !ismissing(@n)", "1");
    check("case(exists(@n), @n, @missing)", "7");
  }

  @Test
  void timeFunctions() {
    Map.of(
            "timefmt", "2018-01-31T16:45:44Z",
            "day", "1517356800",
            "hour", "1517414400",
            "minute", "1517417100",
            "month", "1514764800",
            "dayofweek", "3",
            "dayofmonth", "31",
            "dayofyear", "30",
            "monthofyear", "0",
            "year", "2018")
        .forEach((function, expected) -> check(function + "(1517417144)", expected));
    check("day(-1)", "null");
    check("year(1e300)", "null");
    check("timefmt(@text)", "null");
    check(
        "timefmt(1609459200, '%c|%G-%V|%U %W|%j|%-d %I%p|%q')",
        "Fri Jan  1 00:00:00 2021|2020-53|00 00|001|1 12AM|%q");
    check("parsetime('2018-01-31T16:45:44Z', '%FT%TZ')", "1517417144");
    check("parsetime('31 january 18 4:45 pm', '%d %B %y %I:%M %p')", "1517417100");
    check("parsetime('20180131', '%Y%m%d')", "1517356800");
    check("parsetime('2018-13-01', '%F')", "null");
  }

  @Test
  void distancesTakeStringsAndPairsOfNumbers() {
    String palermo = "13.361389,38.115556";
    String catania = "15.087269,37.502669";
    for (String from : List.of(palermo, "'" + palermo + "'")) {
      for (String to : List.of(catania, "'" + catania + "'")) {
        check("geodistance(" + from + "," + to + ")", "166274.26");
      }
    }
    check("geodistance(@text, '1,1')", "nan");
  }

  @Test
  void errorsNameTheirCause() {
    fails("@n++", "Syntax error at offset 4");
    fails("bad filter", "Syntax error at offset 4 near 'filter'");
    fails("'open", "Syntax error at offset 0");
    fails("1.2.3", "Syntax error at offset 0");
    fails("", "Syntax error at offset 0");
    fails("nothing(1)", "Unknown function name 'nothing'");
    fails("substr('a')", "Function 'substr' expects 3 arguments, but got 1");
    fails(
        "strlen(1)",
        "Invalid type (1) for argument 0 in function 'strlen'. VALIDATE_ARG__STRING(v, 0) was"
            + " false.");
    fails("format('%d', 1)", "Unknown format specifier");
    fails("format('%s')", "Not enough arguments");
    fails("@missing + 1", "Could not find the value");
    fails("@text + 1", "Could not convert value to a number");
    fails("(".repeat(200) + "1" + ")".repeat(200), "An expression may have at most 128 levels");
    fails("!".repeat(200) + "1", "An expression may have at most 128 levels");
    fails("1" + "+1".repeat(2000), "An expression may have at most 1024 operators");
  }

  @Test
  void arbitraryTokensGiveAValueOrAnError() {
    String[] tokens =
        ("( ) ( ) , , + - * / % ^ ! == < && || @n @text @missing 0 1e308 -1 inf '' '%' '%s%j' \\ \""
             + " NULL substr( split( format( timefmt( parsetime( geodistance( case( exists( month(")
            .split(" ", -1);
    Random random = new Random(1);
    int values = 0;
    for (int i = 0; i < 30_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(1 + random.nextInt(7), 0, tokens.length).forEach(t -> text.append(tokens[t]));
      try {
        assertNotNull(evaluate(text.toString()));
        values++;
      } catch (SearchException e) {
        assertFalse(e.reply().isEmpty());
      }
    }
    assertTrue(values > 1000);
  }

  @Test
  void aConditionIsFalseIfItCannotBeEvaluated() {
    Condition condition = Condition.parse("@age > 16 && startswith(@__key, 'user:')");
    assertEquals(List.of("age", "__key"), condition.properties());
    assertTrue(condition.test(Map.of("age", "17", "__key", "user:1")::get));
    assertFalse(condition.test(Map.of("age", 16.0, "__key", "user:1")::get));
    assertFalse(condition.test(Map.of("__key", "user:1")::get));
  }

  private static void check(String text, String expected) {
    assertEquals(expected, printed(evaluate(text)), text);
  }

  private static void fails(String text, String start) {
    String error = assertThrows(SearchException.class, () -> evaluate(text)).reply();
    assertTrue(error.startsWith(start), error);
  }

  private static Value evaluate(String text) {
    Row row = new Row("key");
    row.set(0, Value.of(7));
    row.set(1, Value.of("12.5"));
    row.set(2, Value.of("Hello World"));
    row.set(3, Value.of(1));
    return ExpressionParser.parse(text, name -> NAMES.contains(name) ? NAMES.indexOf(name) : 4)
        .evaluate(row);
  }

  private static String printed(Value value) {
    if (value instanceof Value.Array array) {
      return array.items().stream().map(ExpressionTest::printed).toList().toString();
    }
    return Values.isNull(value) ? "null" : Values.text(value);
  }
}
