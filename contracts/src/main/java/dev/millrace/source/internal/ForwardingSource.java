package dev.millrace.source.internal;

import dev.millrace.model.Batch;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.parts.SourceParts;

/**
 * Passes every call to another source, so that a subclass overrides only what it changes.
 *
 * <p>It lacks the part {@link DocumentTimes}, because the times of the wrapped source may be wrong
 * for the documents that a subclass delivers.
 */
public abstract class ForwardingSource implements Source {
  private final Source source;

  /**
   * @param source is closed with this source
   */
  protected ForwardingSource(Source source) {
    this.source = source;
  }

  @Override
  public Position opened() {
    return source.opened();
  }

  @Override
  public String deployment() {
    return source.deployment();
  }

  @Override
  public String scope() {
    return source.scope();
  }

  @Override
  public SourceTraits traits() {
    return source.traits();
  }

  @Override
  public SourceParts parts() {
    return source.parts().without(DocumentTimes.class);
  }

  @Override
  public Batch poll(long waitMillis) {
    return source.poll(waitMillis);
  }

  @Override
  public void keepAlive() {
    source.keepAlive();
  }

  @Override
  public void close() {
    source.close();
  }
}
