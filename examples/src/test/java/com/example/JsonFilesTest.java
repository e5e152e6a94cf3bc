package com.example;

import dev.millrace.lab.Folders;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.HandlerTargetContractTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract of all targets, for the example. */
class JsonFilesTest extends HandlerTargetContractTest {
  @TempDir Path temporary;

  private JsonFiles.Folder target() {
    return new JsonFiles.Folder(temporary.resolve("files"));
  }

  @Override
  protected Sink openSink() {
    return target().open("test");
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace namespace) {
    Map<String, BsonDocument> documents = new HashMap<>();
    try {
      target().read(namespace).forEach((key, value) -> documents.put(key, value.asDocument()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return documents;
  }

  @Override
  protected void loseAll() throws IOException {
    Folders.delete(target().path());
  }

  /** What the format of the files leaves of a document. */
  @Override
  protected BsonDocument asHeld(BsonDocument document) {
    return BsonDocument.parse(document.toJson());
  }

  @Override
  protected Set<Trait> lacks() {
    Set<Trait> lacks = super.lacks();
    lacks.add(Trait.KEEPS_OLD_DOCUMENTS);
    return lacks;
  }

  @Test
  void refusesAFolderThatCannotBeMade() throws IOException {
    Files.createFile(target().path());
    assertFailsWith(Failure.Fatal.class, this::openSink);
  }
}
