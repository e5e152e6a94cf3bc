package dev.millrace.connect;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoClient;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Change;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.targets.kafka.ChangeRecords;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.codecs.record.RecordCodecProvider;

/** The connector as the built zip has it, made of what is on the class path. */
final class PluginFolder {
  /** One class of each jar. */
  private static final List<Class<?>> JARS =
      List.of(
          MillraceSourceConnector.class,
          ChangeRecords.class,
          Supervisor.class,
          MongoSourceOpener.class,
          Source.class,
          Change.class,
          MongoClient.class,
          ConnectionString.class,
          BsonDocument.class,
          RecordCodecProvider.class);

  private PluginFolder() {}

  /** Returns what {@code plugin.path} is to be. */
  static Path in(Path folder) {
    try {
      Path plugin = Files.createDirectories(folder.resolve("plugins").resolve("millrace"));
      for (Class<?> each : JARS) {
        Path from = Path.of(each.getProtectionDomain().getCodeSource().getLocation().toURI());
        Path to = plugin.resolve(each.getSimpleName() + ".jar");
        if (Files.isDirectory(from)) {
          pack(from, to);
        } else {
          Files.copy(from, to);
        }
      }
      return folder.resolve("plugins");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void pack(Path classes, Path jar) throws IOException {
    try (OutputStream file = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(file);
        Stream<Path> all = Files.walk(classes)) {
      entries.setLevel(0);
      for (Path each : all.filter(Files::isRegularFile).toList()) {
        entries.putNextEntry(new JarEntry(classes.relativize(each).toString()));
        Files.copy(each, entries);
      }
    }
  }
}
