package dev.millrace.config;

import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Scanning;
import dev.millrace.source.Secondaries;
import dev.millrace.source.mongo.MongoUri;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the keys of {@code source} that control where and how fast Millrace reads documents. */
final class SourceLoadReader {
  private static final String READS = "secondary_reads";
  private static final String TAGS = "secondary_tags";
  private static final String LIMIT = "scan_limit";
  private static final int MAX_DOCUMENTS = 999_999_999;

  private SourceLoadReader() {}

  static Secondaries secondaries(Section source, String uri) {
    Optional<Secondaries.Reads> reads = Words.of(Secondaries.Reads.class).in(source, READS);
    List<Map<String, String>> tags = tagSets(source);
    Secondaries implied = MongoUri.impliedSecondaries(uri, tags);
    if (source.has(TAGS) && !source.has(READS) && !implied.serveSnapshots()) {
      source.fault(READS, "nothing, although secondary_tags is set", "snapshots or all");
    }
    return reads.map(it -> new Secondaries(it, tags)).orElse(implied);
  }

  private static List<Map<String, String>> tagSets(Section source) {
    if (source.isMapping(TAGS)) {
      return List.of(tagSet(source.section(TAGS)));
    }
    if (source.isList(TAGS)) {
      return source.sections(TAGS).stream().map(SourceLoadReader::tagSet).toList();
    }
    return source
        .value(TAGS, Secondaries::tagSets, "a mapping, a list of mappings, or " + Secondaries.TAGS)
        .orElse(List.of());
  }

  private static Map<String, String> tagSet(Section tags) {
    Map<String, String> set = new LinkedHashMap<>();
    for (String name : tags.keys()) {
      tags.text(name, "the value of this tag").ifPresent(value -> set.put(name, value));
    }
    return set;
  }

  /** An interval alone is enough to allow scans. */
  static Scanning scanning(Section source) {
    Optional<Scanning.When> when = Words.of(Scanning.When.class).in(source, "scan");
    Optional<Duration> every = source.value("scan_every", Values::duration, Values.DURATION);
    if (when.equals(Optional.of(Scanning.When.NEVER))) {
      source.ignored(
          "scan_every",
          IgnoredSetting.because("`scan` is never", "Remove it, or set `scan: auto`"));
    }
    return new Scanning(
        when.orElse(every.isPresent() ? Scanning.When.AUTO : Scanning.When.NEVER),
        every.orElse(Scanning.NEVER.every()));
  }

  static ScanLimit scanLimit(Section source) {
    if (source.has(LIMIT) && !source.isMapping(LIMIT)) {
      source.fault(
          LIMIT, "no mapping", "{documents_per_second: 5000}, {bytes_per_second: 20MiB} or both");
      return ScanLimit.NONE;
    }
    Section at = source.section(LIMIT);
    ScanLimit limit =
        new ScanLimit(
            at.value(
                    "documents_per_second",
                    Values.between(1, MAX_DOCUMENTS),
                    "a whole number above 0 (for no limit, remove the key)")
                .orElse(0),
            at.value("bytes_per_second", Values::bytes, Values.BYTES).orElse(0L));
    at.finish();
    return limit;
  }
}
