package io.pontoon.router.status;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The replies of {@code DEBUG PROTOCOL}: an example of each type of RESP3. */
@NullMarked
public final class ProtocolSamples {
  private static final String BIG_NUMBER = "1234567999999999999999999999999999999";

  private ProtocolSamples() {}

  /** Whether these arguments of DEBUG request a sample that consists of a single reply. */
  public static boolean suitsScripts(Args args) {
    return args.count() == 2 && args.is(0, "PROTOCOL") && !args.is(1, "PUSH");
  }

  /** The sample as a script sees it, without attributes. */
  public static byte[] forScript(Args args, boolean resp3) {
    RespWriter to = new RespWriter(64).protocol(resp3 && !args.is(1, "ATTRIB"));
    write(args.text(1), to);
    return to.toBytes();
  }

  /**
   * Writes the sample of a type. The values are the same as in Redis, because client test suites
   * compare against them.
   */
  public static void write(String type, RespWriter to) {
    switch (type.toLowerCase(Locale.ROOT)) {
      case "string" -> to.bulk("Hello World");
      case "integer" -> to.integer(12345);
      case "double" -> to.number("3.141");
      case "bignum" -> lines(to, (to.resp3() ? "(" : "$" + BIG_NUMBER.length() + " ") + BIG_NUMBER);
      case "null" -> to.nil();
      case "array" -> lines(to, "*3 :0 :1 :2");
      case "set" -> lines(to, (to.resp3() ? "~" : "*") + "3 :0 :1 :2");
      case "map" -> ReplyValue.write(to, new TreeMap<>(Map.of(0, false, 1, true, 2, false)));
      case "verbatim" -> to.verbatim("txt", "This is a verbatim\nstring");
      case "true", "false" -> to.bool(type.equalsIgnoreCase("true"));
      case "attrib" -> {
        if (to.resp3()) {
          lines(to, "|1 $14 key-popularity *2 $7 key:123 :90");
        }
        to.bulk("Some real reply following the attribute");
      }
      case "push" -> {
        if (to.resp3()) {
          to.bulk("Some real reply following the push reply");
          lines(to, ">2 $16 server-cpu-usage :42");
        } else {
          to.error("ERR RESP2 is not supported by this command");
        }
      }
      default ->
          to.error(
              "ERR Wrong protocol type name. Please use one of the following:"
                  + " string|integer|double|bignum|null|array|set|map|attrib|push|verbatim|true|false");
    }
  }

  /** Writes each word as a line. */
  private static void lines(RespWriter to, String words) {
    to.raw((words + " ").replace(" ", "\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
