package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.*;

import dev.millrace.embedded.*;
import dev.millrace.model.*;
import dev.millrace.settings.*;
import dev.millrace.sink.Sink;
import dev.millrace.targets.*;
import java.io.IOException;
import java.net.*;
import java.nio.channels.FileChannel;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.bson.BsonDocument;

/** For small collections: each batch replaces their files, such as {@code shop.users.json}. */
public class JsonFiles implements TargetType {
  static final String NAME = "json_files"; // sink: {type: json_files, folder: /srv/shop}
  static final Setting<Path> FOLDER = Setting.path("folder", "for files; never shared.").required();

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(FOLDER);
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    return new Folder(settings.get(FOLDER));
  }

  record Folder(Path path) implements Target {
    @Override
    public String type() {
      return NAME;
    }

    @Override
    public Sink open(String pipeline) {
      if (!path.toFile().mkdirs() && !(Files.isDirectory(path) && Files.isWritable(path))) {
        throw Failure.fatal("MR-JSON-FILES", "cannot write to " + path + ": set `sink.folder`");
      }
      return HandlerSink.of(pipeline, this::store, this::collections);
    }

    private Set<Namespace> collections() {
      return Arrays.stream(path.toFile().list((folder, file) -> file.endsWith(".json")))
          .map(file -> Namespace.parse(URLDecoder.decode(file.replaceAll(".json$", ""), UTF_8)))
          .collect(Collectors.toSet());
    }

    /** When this returns, the changes are on disk. After an exception, they arrive again. */
    private void store(ChangeBatch batch) throws IOException {
      Map<Namespace, BsonDocument> all = new HashMap<>();
      for (ChangeEvent change : batch) {
        Namespace name = change.namespace();
        BsonDocument documents = all.containsKey(name) ? all.get(name) : read(name);
        all.put(name, documents);
        switch (change.operation()) {
          case READ, INSERT, UPDATE, REPLACE -> documents.put(change.key(), change.document());
          case DELETE -> documents.remove(change.key());
          case SNAPSHOT_START, DROP -> documents.clear();
          case RENAME -> all.put(change.renamedTo(), all.put(name, new BsonDocument()));
          case DROP_DATABASE ->
              Stream.concat(collections().stream(), Set.copyOf(all.keySet()).stream())
                  .filter(it -> it.database().equals(name.database()))
                  .forEach(it -> all.put(it, new BsonDocument()));
          case SNAPSHOT_END -> {}
        }
      }
      Path next = path.resolve("next");
      for (Map.Entry<Namespace, BsonDocument> each : all.entrySet()) {
        if (each.getValue().isEmpty()) {
          Files.deleteIfExists(file(each.getKey()));
          continue;
        }
        Files.writeString(next, each.getValue().toJson(), CREATE, TRUNCATE_EXISTING, SYNC);
        Files.move(next, file(each.getKey()), StandardCopyOption.ATOMIC_MOVE);
      }
      try (FileChannel folder = FileChannel.open(path)) {
        folder.force(true);
      }
    }

    Path file(Namespace name) {
      return path.resolve(URLEncoder.encode(name + ".json", UTF_8));
    }

    BsonDocument read(Namespace name) throws IOException {
      return BsonDocument.parse(Files.exists(file(name)) ? Files.readString(file(name)) : "{}");
    }
  }
}
