package dev.millrace.views;

import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Source;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.testing.Forwarding;
import org.junit.jupiter.api.Test;

class ViewWrappersTest {

  @Test
  void theStreamForwardsAllThatDoesNotDescribeViews() {
    Forwarding.of(Source.class, it -> new ViewStream(it, "views", PrivateFingerprints.NONE))
        .declines("scope", "the checkpoint names the views")
        .check();
  }

  @Test
  void theTypesForwardAllThatDoesNotDescribeCollections() {
    Forwarding.of(DeclaredTypes.class, it -> new ViewTypes(it, () -> null))
        .declines("of", "a view has no validator")
        .declines("withFractions", "a search would compute the whole view")
        .declines("typesOf", "a search would compute the whole view")
        .declines("geoPaths", "a view has no indexes")
        .declines("lacksPostImages", "rows are computed, and need no post-images")
        .declines("omitsDeletes", "views follow all operations")
        .declines("hasSeveralDatabases", "views need one database")
        .declines("collections", "only a pipeline with several databases lists them")
        .declines("readsViews", "it is always true")
        .declines("sample", "the reader of the views takes the sample")
        .check();
  }
}
