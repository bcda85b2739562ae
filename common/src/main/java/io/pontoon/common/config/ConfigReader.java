package io.pontoon.common.config;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.choice.Preset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Gathers settings from defaults, then a YAML file, then the environment, then flags; the later
 * wins. A file may write {@code wal.fsync: os} or nest {@code fsync} under {@code wal}. Environment
 * variables that name no setting are left alone, since whoever starts containers sets some.
 */
final class ConfigReader {
  private final Schema schema;
  private Values values;

  private ConfigReader(Schema schema) {
    this.schema = schema;
    this.values = Values.defaults(schema);
  }

  /**
   * @param file null for none
   * @param flags name to text, without the dashes
   * @throws StartupException naming file and line, variable or flag, and what is allowed
   */
  static Values read(
      Schema schema, Path file, Map<String, String> environment, Map<String, String> flags)
      throws StartupException {
    Values values = read(schema, Aliases.BARE_VARIABLES, file, environment, flags);
    return "yes".equals(values.options().get(ConfigOption.SEED_COMPAT))
        ? read(schema, Aliases.SEED_VARIABLES, file, environment, flags)
        : values;
  }

  private static Values read(
      Schema schema,
      Map<String, String> bareVariables,
      Path file,
      Map<String, String> environment,
      Map<String, String> flags)
      throws StartupException {
    ConfigReader reader = new ConfigReader(schema);
    for (Map.Entry<String, String> bare : bareVariables.entrySet()) {
      reader.readVariable(environment, bare.getKey(), bare.getValue());
    }
    if (file != null) {
      reader.readFile(file);
    }
    reader.readEnvironment(environment);
    for (Map.Entry<String, String> flag : flags.entrySet()) {
      reader.set(flag.getKey(), flag.getValue(), "--" + flag.getKey());
    }
    reader.applyPreset();
    return reader.values;
  }

  /** A preset fills in only the settings that no source has given. */
  private void applyPreset() throws StartupException {
    Setting<?> named = schema.find(NodeConfig.PRESET.name());
    if (named != null && values.get(named) instanceof Preset preset) {
      for (Map.Entry<String, String> value : preset.settings().entrySet()) {
        Setting<?> setting = schema.find(value.getKey());
        if (setting != null && !values.isGiven(setting)) {
          values = values.with(value.getKey(), value.getValue(), named.name());
        }
      }
    }
  }

  /** From a variable or flag, where an empty password usually comes from an unset variable. */
  private void set(String name, String text, String origin) throws StartupException {
    if (text.indexOf('\ufffd') >= 0) {
      throw StartupException.configuration(origin + ": not UTF-8 text");
    }
    if (text.isBlank() && AuthConfig.isPassword(schema.find(name))) {
      throw StartupException.configuration(
          origin + ": the password is empty; give one, or leave this out to run without");
    }
    values = values.with(name, text, origin);
  }

  private void readEnvironment(Map<String, String> environment) throws StartupException {
    for (Alias alias : schema.aliases()) {
      readVariable(environment, alias.variable(), alias.name());
    }
    for (Setting<?> setting : schema.settings()) { // Its own name wins.
      readVariable(environment, setting.environment(), setting.name());
    }
    for (OptionConfig.Row option : schema.options()) {
      readVariable(environment, option.setting().environment(), option.setting().name());
    }
  }

  private void readVariable(Map<String, String> environment, String variable, String name)
      throws StartupException {
    String text = variable.isEmpty() ? null : environment.get(variable);
    if (text != null && schema.find(name) != null) {
      set(name, text, variable);
    }
  }

  private void readFile(Path file) throws StartupException {
    YamlFile yaml = YamlFile.read(file);
    if (yaml.root().isPresent()) {
      readMapping(file, yaml.scalars(), "", yaml.root().get(), new TreeMap<>());
    }
  }

  private void readMapping(
      Path file, YamlScalars scalars, String prefix, MappingNode mapping, Map<String, String> seen)
      throws StartupException {
    for (NodeTuple tuple : mapping.getValue()) {
      String place = place(file, tuple.getKeyNode());
      if (!(tuple.getKeyNode() instanceof ScalarNode key)) {
        throw StartupException.configuration(place + ": a setting's name must be plain text");
      }
      String name = prefix + key.getValue();
      if (tuple.getValueNode() instanceof MappingNode section) {
        if (!schema.isSection(name)) {
          throw StartupException.configuration(
              place
                  + ": "
                  + (schema.find(name) == null
                      ? schema.unknown(name)
                      : name
                          + " is not a section, it must be "
                          + schema.find(name).kind().allowed()));
        }
        readMapping(file, scalars, name + ".", section, seen);
        continue;
      }
      Setting<?> setting = schema.find(name);
      if (setting == null && schema.isSection(name)) {
        if (scalars.isNull(tuple.getValueNode())) {
          continue; // All its lines are commented out.
        }
        throw StartupException.configuration(
            place + ": " + name + " is a section; indent its settings on the lines below it");
      }
      if (setting == null) {
        throw StartupException.configuration(place + ": " + schema.unknown(name));
      }
      String before = seen.putIfAbsent(setting.name(), place);
      if (before != null) {
        throw StartupException.configuration(
            place + ": " + setting.name() + " is set a second time, first at " + before);
      }
      values =
          values.with(
              setting.name(),
              text(file, scalars, setting, tuple.getValueNode()),
              place(file, tuple.getValueNode()));
    }
  }

  private static String text(Path file, YamlScalars scalars, Setting<?> setting, Node node)
      throws StartupException {
    if (node instanceof ScalarNode scalar) {
      return scalars.text(setting, scalar);
    }
    List<String> elements = new ArrayList<>();
    if (setting.kind().isList() && node instanceof SequenceNode sequence) {
      for (Node element : sequence.getValue()) {
        if (!(element instanceof ScalarNode scalar)) {
          throw StartupException.configuration(
              place(file, element)
                  + ": "
                  + setting.name()
                  + " must be "
                  + setting.kind().allowed());
        }
        // One at a time first, so that the error names the element's own line.
        String text = scalars.text(setting, scalar);
        setting.parse(text, place(file, element));
        elements.add(text);
      }
      return String.join("\n", elements);
    }
    throw StartupException.configuration(
        place(file, node) + ": " + setting.name() + " must be " + setting.kind().allowed());
  }

  private static String place(Path file, Node node) {
    return YamlFile.place(file, node.getStartMark());
  }
}
