package dev.millrace.targets.kafka.records;

import dev.millrace.model.Namespace;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Makes the headers of records. */
public final class HeaderMaker {
  /** The header that orders the changes of a document, in the format of {@link RowVersion}. */
  private static final String VERSION = "version";

  private static final Pattern VERSION_FORMAT = Pattern.compile("[0-9A-F]{24}");

  private static final String WRITER = "writer";
  private static final String NAMESPACE = "namespace";
  private static final String SUBJECT = "ce_subject";
  private static final Header SPECIFICATION = header("ce_specversion", "1.0");
  private static final Header JSON = header("content-type", "application/json");

  private final HeaderForm form;
  private final Header source;

  private final List<Header> signature;

  /**
   * @param writer see {@link #writer}; empty for no such header
   */
  HeaderMaker(HeaderForm form, String pipeline, String writer) {
    this.signature = writer.isEmpty() ? List.of() : List.of(header(WRITER, writer));
    this.form = form;
    this.source = header("ce_source", "/millrace/" + TopicNames.legal(pipeline));
  }

  /**
   * Returns the headers of a record.
   *
   * @param id the document's id; empty for a record about a whole collection
   * @param version the change's version, which begins with its cluster time
   */
  List<Header> of(String operation, Namespace namespace, String id, String version) {
    List<Header> all = new ArrayList<>(describing(operation, namespace, id, version));
    all.addAll(signature);
    return all;
  }

  private List<Header> describing(
      String operation, Namespace namespace, String id, String version) {
    Header order = header(VERSION, version);
    String name = RecordMaker.name(namespace);
    return switch (form) {
      case PLAIN -> List.of(header("operation", operation), header(NAMESPACE, name), order);
      case CLOUDEVENTS -> {
        // Without a namespace, use "pipeline": CloudEvents does not allow an empty subject.
        String subject = id.isEmpty() ? (name.isEmpty() ? "pipeline" : name) : name + "/" + id;
        yield List.of(
            SPECIFICATION,
            header("ce_id", "%s/%s/%s".formatted(version, operation, subject)),
            source,
            header("ce_type", "dev.millrace." + operation),
            header(SUBJECT, subject),
            header("ce_time", RowVersion.instant(version)),
            JSON,
            order);
      }
    };
  }

  /**
   * Returns the collections that the headers of a document's record can mean. A CloudEvent's
   * subject is ambiguous, because both the collection's name and the id can contain {@code /}.
   */
  public static List<Namespace> namespaces(Headers headers) {
    List<String> names = new ArrayList<>(List.of(text(headers, NAMESPACE)));
    String subject = text(headers, SUBJECT);
    for (int at = subject.indexOf('/'); at >= 0; at = subject.indexOf('/', at + 1)) {
      names.add(subject.substring(0, at));
    }
    return names.stream().filter(name -> name.contains(".")).map(Namespace::parse).toList();
  }

  /**
   * Returns a record's version, or an empty string if it has none in Millrace's format. Other
   * producers may use the same header name, with any value.
   */
  public static String version(Headers headers) {
    String version = text(headers, VERSION);
    return VERSION_FORMAT.matcher(version).matches() ? version : "";
  }

  /**
   * Returns the state topic of the pipeline that wrote a document; empty if the record is unsigned.
   * Unlike a pipeline's name, that topic is unique in the cluster.
   */
  public static String writer(Headers headers) {
    return text(headers, WRITER);
  }

  private static String text(Headers headers, String name) {
    Header header = headers.lastHeader(name);
    return header == null || header.value() == null
        ? ""
        : new String(header.value(), StandardCharsets.UTF_8);
  }

  private static Header header(String name, String value) {
    return new RecordHeader(name, value.getBytes(StandardCharsets.UTF_8));
  }
}
