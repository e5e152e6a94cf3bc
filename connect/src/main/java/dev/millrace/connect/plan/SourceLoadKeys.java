package dev.millrace.connect.plan;

import dev.millrace.settings.Words;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Secondaries;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;

/** The keys that control where and how fast each of the connectors reads documents. */
public final class SourceLoadKeys {
  private static final String READS = "secondary.reads";
  private static final String TAGS = "secondary.tags";
  private static final String DOCUMENTS = "scan.limit.documents.per.second";
  private static final String BYTES = "scan.limit.bytes.per.second";
  private static final String ANY = "any";
  private static final String GROUP = "Load on MongoDB";
  private static final ConfigDef DEFINITION = addedTo(new ConfigDef());

  private final AbstractConfig config;

  /**
   * @throws ConfigException if a value is not valid
   */
  SourceLoadKeys(Map<String, String> values) {
    this.config = new AbstractConfig(DEFINITION, values, false);
  }

  public static ConfigDef addedTo(ConfigDef definition) {
    return definition
        .define(
            READS,
            ConfigDef.Type.STRING,
            "none",
            ConfigDef.ValidString.in("none", "snapshots", "all"),
            Importance.MEDIUM,
            "What is read from secondaries. none: nothing. snapshots: existing documents. all: also the changes.",
            GROUP,
            1,
            Width.SHORT,
            "Reads from secondaries")
        .define(
            TAGS,
            ConfigDef.Type.STRING,
            ANY,
            (key, value) -> tagSets(String.valueOf(value)),
            Importance.LOW,
            "Tags that the secondary must have, such as nodeType:ANALYTICS. any: the URI's readPreferenceTags, or any secondary.",
            GROUP,
            2,
            Width.MEDIUM,
            "Tags of secondaries")
        .define(
            DOCUMENTS,
            ConfigDef.Type.LONG,
            0L,
            ConfigDef.Range.atLeast(0),
            Importance.LOW,
            "The most documents a second that the snapshots of one task read. 0: no limit.",
            GROUP,
            3,
            Width.SHORT,
            "Documents a second")
        .define(
            BYTES,
            ConfigDef.Type.LONG,
            0L,
            ConfigDef.Range.atLeast(0),
            Importance.LOW,
            "The most bytes a second that the snapshots of one task read. 0: no limit.",
            GROUP,
            4,
            Width.SHORT,
            "Bytes a second");
  }

  private static List<Map<String, String>> tagSets(String text) {
    return text.isBlank() || text.equals(ANY)
        ? List.of()
        : Secondaries.tagSets(text)
            .orElseThrow(() -> new ConfigException(TAGS, text, "write " + Secondaries.TAGS));
  }

  Secondaries secondaries() {
    return new Secondaries(
        Words.of(Secondaries.Reads.class).named(config.getString(READS)).orElseThrow(),
        tagSets(config.getString(TAGS)));
  }

  ScanLimit scanLimit() {
    return new ScanLimit(config.getLong(DOCUMENTS), config.getLong(BYTES));
  }
}
