package io.pontoon.ops.transfer.key;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.KeyReader;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The function libraries of a server.
 *
 * @param codes by library name
 * @param refusal the server's error, if it has or may have libraries but does not list them
 */
@NullMarked
public record Functions(Map<String, byte[]> codes, @Nullable String refusal) {
  public static final String DIFFERENT =
      "function libraries that Pontoon lacks or has with other code";

  /** Asks a server, or one master of a cluster. */
  public static Functions of(KeyReader server) {
    Reply list = server.call(0, "FUNCTION", "LIST", "WITHCODE");
    if (!list.isError()) {
      return of(list);
    }
    Reply info = server.call(0, "INFO", "memory");
    boolean hasHidden =
        !info.isError()
            && info.lines().stream().anyMatch(line -> line.matches("number_of_libraries:[1-9].*"));
    boolean mayHaveAny = hasHidden || (info.isError() && !list.utf8().contains("unknown command"));
    return new Functions(Map.of(), mayHaveAny ? list.utf8().strip() : null);
  }

  /** Parses the reply to {@code FUNCTION LIST WITHCODE}; an error has no libraries. */
  public static Functions of(Reply list) {
    Map<String, byte[]> codes = new TreeMap<>();
    for (Reply library : list.parts() == null ? List.<Reply>of() : list.parts()) {
      Map<String, Reply> fields = new TreeMap<>();
      for (int i = 0; i + 1 < library.parts().size(); i += 2) {
        fields.put(library.parts().get(i).utf8(), library.parts().get(i + 1));
      }
      Reply name = fields.get("library_name");
      Reply code = fields.get("library_code");
      if (name != null && code != null) {
        codes.put(name.utf8(), code.bytes());
      }
    }
    return new Functions(codes, null);
  }

  public boolean contains(byte[] code) {
    return codes.values().stream().anyMatch(other -> Arrays.equals(other, code));
  }

  /**
   * Reports each function library of this source that Pontoon lacks, or has with different code.
   */
  public void compareWith(Functions ours, TransferReport report, boolean maySkip) {
    if (refusal != null || ours.refusal != null) {
      (refusal == null ? ours : this).reportRefusal(report, maySkip);
      return;
    }
    codes.forEach((name, code) -> {
      if (!ours.contains(code)) {
        report.different(DIFFERENT, name);
      }
    });
    if (!codes.keySet().containsAll(ours.codes.keySet())) {
      report.note("Pontoon also has function libraries that the source does not");
    }
  }

  /** Reports that the libraries were not compared, because this server does not list them. */
  public void reportRefusal(TransferReport report, boolean maySkip) {
    String why = "function libraries were not compared, because FUNCTION LIST fails: " + refusal;
    if (maySkip) {
      report.note(why);
    } else {
      report.incomplete(why + "; allow +function|list, or pass --skip-unsupported");
    }
  }
}
