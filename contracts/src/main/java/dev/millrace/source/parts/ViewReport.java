package dev.millrace.source.parts;

import dev.millrace.source.internal.views.ViewState;
import java.util.List;

/** Tells how a source keeps its views current. */
@FunctionalInterface
public interface ViewReport {
  /** Any thread may call it. It sends no request. */
  List<ViewState> viewStates();
}
