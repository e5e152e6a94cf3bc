package dev.millrace.views;

import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.internal.ForwardingSource;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.parts.SourceParts;
import dev.millrace.views.query.ResolvedViews;
import java.util.List;

/**
 * The stream of the collections that views read, under the scope of the views. By itself it serves
 * a pipeline that scans, whose stream has no events. {@link ViewSource} adds the rows of events.
 */
public sealed class ViewStream extends ForwardingSource permits ViewSource {
  private final String scope;
  private final PrivateFingerprints privateFields;
  private volatile List<ViewState> states = List.of();

  /**
   * @param stream of {@link ResolvedViews#ofInputs}; is closed with this source
   */
  public ViewStream(Source stream, ResolvedViews views) {
    this(stream, views.scope(), views.privateFingerprints());
  }

  ViewStream(Source stream, String scope, PrivateFingerprints privateFields) {
    super(stream);
    this.scope = scope;
    this.privateFields = privateFields;
  }

  /** Sets the result of the latest {@link ViewCheck}. */
  public void checked(List<ViewState> latest) {
    states = latest;
  }

  List<ViewState> viewStates() {
    return states;
  }

  @Override
  public String scope() {
    return scope;
  }

  @Override
  public SourceTraits traits() {
    return super.traits().withPrivateFields(privateFields);
  }

  @Override
  public SourceParts parts() {
    return super.parts().withViewReport(this::viewStates);
  }
}
