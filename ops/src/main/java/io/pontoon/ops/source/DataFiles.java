package io.pontoon.ops.source;

import io.pontoon.common.env.ErrorText;
import io.pontoon.common.rdb.RdbInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The files that a server would load, in order: a dump, an AOF, or the parts of an AOF. */
@NullMarked
public final class DataFiles implements AutoCloseable {
  private static final String MANIFEST = ".manifest";
  private static final Pattern WORD = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"|(\\S+)");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))");

  private final List<Path> files;

  /** A temporary copy of the input if that is a pipe, which cannot be read twice. */
  private final @Nullable SpoolFile piped;

  private DataFiles(List<Path> files, @Nullable SpoolFile piped) {
    this.files = files;
    this.piped = piped;
  }

  /**
   * Opens {@code path}, which is a file, a manifest, an AOF directory, or the parent of an AOF
   * directory.
   */
  public static DataFiles at(Path path, Path tempDirectory) {
    try {
      if (Files.isDirectory(path)) {
        return new DataFiles(parts(manifestIn(path)), null);
      } else if (path.toString().endsWith(MANIFEST)) {
        return new DataFiles(parts(path), null);
      } else if (Files.isRegularFile(path)) {
        refusePartOfAof(path);
        return new DataFiles(List.of(path), null);
      }
      return new DataFiles(List.of(path), copy(path, tempDirectory));
    } catch (IOException e) {
      throw new SourceException("cannot read " + path + ": " + ErrorText.of(e), e);
    }
  }

  private static SpoolFile copy(Path pipe, Path directory) throws IOException {
    SpoolFile copy = new SpoolFile(directory);
    try (InputStream in = Files.newInputStream(pipe)) {
      byte[] buffer = new byte[64 << 10];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        copy.append(buffer, 0, count);
      }
      return copy;
    } catch (IOException | RuntimeException e) {
      copy.close();
      throw e;
    }
  }

  private static List<Path> manifests(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || !Files.isReadable(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(MANIFEST))
          .filter(file -> !file.getFileName().toString().startsWith("temp-"))
          .sorted()
          .toList();
    }
  }

  private static Path manifestIn(Path directory) throws IOException {
    List<Path> found = manifests(directory);
    found = found.isEmpty() ? manifests(directory.resolve("appendonlydir")) : found;
    if (found.size() != 1) {
      throw new SourceException(
          found.isEmpty()
              ? directory + " is a directory without an AOF manifest; name the dump or AOF file"
              : directory + " holds several AOFs; name one of their manifests: " + found);
    }
    return found.getFirst();
  }

  /**
   * Refuses a single part of a multi-part AOF, which would silently lose the writes in the other
   * parts.
   */
  private static void refusePartOfAof(Path file) throws IOException {
    Path whole = file.toAbsolutePath().normalize();
    String name = file.getFileName().toString();
    String aof = name.replaceFirst("\\.[0-9]+\\.(base|incr)\\.(rdb|aof)$", "");
    Path manifest = whole.resolveSibling(aof + MANIFEST);
    if (!Files.isRegularFile(manifest)) {
      return;
    }
    for (Path part : parts(manifest)) {
      if (!part.equals(whole) && Files.size(part) > 0) {
        throw new SourceException(
            file + " is only a part of an AOF; name its directory, " + whole.getParent());
      }
    }
  }

  /**
   * The files that an AOF manifest lists: the base file, then the incremental ones. History files
   * are obsolete and are omitted.
   */
  private static List<Path> parts(Path manifest) throws IOException {
    List<Path> parts = new ArrayList<>();
    for (String line : Files.readAllLines(manifest, StandardCharsets.ISO_8859_1)) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      Map<String, String> fields = fields(line);
      String name = fields.getOrDefault("file", "");
      String type = fields.getOrDefault("type", "");
      if (!name.matches("[^/\\x00]+") || !type.matches("[bih]")) {
        throw new SourceException(manifest + " is not an AOF manifest: it has the line " + line);
      }
      Path part = manifest.resolveSibling(name);
      if (!type.equals("h") && !Files.isReadable(part)) {
        throw new SourceException(
            manifest + " lists " + name + ", which cannot be read; copy the whole directory again");
      } else if (!type.equals("h")) {
        parts.add(type.equals("b") ? 0 : parts.size(), part);
      }
    }
    if (parts.isEmpty()) {
      throw new SourceException(manifest + " lists no files; copy the whole directory again");
    }
    return parts;
  }

  private static Map<String, String> fields(String line) {
    List<String> words =
        WORD.matcher(line)
            .results()
            .map(word -> word.group(1) == null ? word.group(2) : unescape(word.group(1)))
            .toList();
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i + 1 < words.size(); i += 2) {
      byte[] value = words.get(i + 1).getBytes(StandardCharsets.ISO_8859_1);
      fields.put(words.get(i), new String(value, StandardCharsets.UTF_8));
    }
    return fields;
  }

  private static String unescape(String quoted) {
    return ESCAPE
        .matcher(quoted)
        .replaceAll(escape ->
            Matcher.quoteReplacement(
                escape.group(1) == null
                    ? escape.group(2)
                    : Character.toString(Integer.parseInt(escape.group(1), 16))));
  }

  public List<Path> files() {
    return files;
  }

  public long size(Path file) {
    return piped == null ? file.toFile().length() : piped.length();
  }

  /** Passes the bytes of one of the {@link #files} to {@code reader}. */
  public void read(Path file, Consumer<RdbInput.Source> reader) {
    if (piped != null) {
      reader.accept(piped.reader());
      return;
    }
    try (InputStream in = Files.newInputStream(file)) {
      reader.accept((to, at, most) -> read(file, in, to, at, most));
    } catch (IOException e) {
      throw new SourceException("cannot read " + file + ": " + ErrorText.of(e), e);
    }
  }

  private static int read(Path file, InputStream in, byte[] to, int at, int most) {
    try {
      return in.read(to, at, most);
    } catch (IOException e) {
      throw new SourceException("cannot read " + file + ": " + ErrorText.of(e), e);
    }
  }

  @Override
  public void close() {
    if (piped != null) {
      piped.close();
    }
  }
}
