package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;
import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import dev.millrace.config.PluginClasses.PublicMethod;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds what a plugin needs of 1.3.0's {@link Target} and {@link Sink}, although Millrace no longer
 * has it. Java would ignore an override, and Millrace could then delete the rows that the plugin's
 * {@code keepsDropped} was meant to keep. A call would fail only when the pipeline runs.
 */
final class RemovedMethods {
  static final Set<String> OF_TARGET =
      Set.of(
          "Optional againstSeveralInstances()",
          "boolean appliesUpdates()",
          "boolean canBeAudited()",
          "List check(Trial, DeclaredTypes)",
          "Duration commitDelay()",
          "Optional cutover(String, Cutover$Followed)",
          "Optional deadLetters(String)",
          "boolean endsWithItsReader()",
          "Optional exclusive()",
          "Optional existingRows(String)",
          "Optional existingRows(String, DeclaredTypes)",
          "Map foreignRows(String, Set, Set)",
          "boolean gathersChanges()",
          "boolean keepsDropped()",
          "boolean keepsHistory()",
          "List lastingSettings()",
          "Map namedCollections()",
          "boolean needsDocuments()",
          "Sink open(String, DeclaredTypes)",
          "CheckpointStore positions(String)",
          "Map rowSettings()",
          "boolean softDeletes()",
          "boolean storesPosition()",
          "Optional tables(String)",
          "boolean takesOneCollection()",
          "Map unusedMappings(Set)",
          "Optional upgrade(String)",
          "Optional upgrade(String, Map)");

  private static final Set<String> OF_SINK =
      Set.of(
          "boolean awaitsLaterSnapshots()",
          "Duration batchInterval()",
          "boolean copiesBeside(Namespace)",
          "Set copiesFirst(Set)",
          "boolean handlesKeptRows()",
          "boolean keepsCheckpoint()",
          "boolean keepsDropped()",
          "boolean movesRenamed()",
          "boolean needsEmptyCollections()",
          "boolean needsOrderedSnapshots()",
          "boolean needsSnapshotMarkers()");

  /**
   * These have moved from the sink to its parts, which a sink of this version may implement itself.
   */
  private static final Set<String> OF_SINK_PARTS =
      Set.of(
          "Map areEmpty(Set)",
          "Map bookmarks()",
          "Set collections()",
          "void continuesFrom(Checkpoint, Set)",
          "long deadLetters()",
          "long mismatches()",
          "Map missingValues()",
          "Map parents(Set)",
          "List postponedChanges()",
          "void rehearse(Term, Optional, Iterator)",
          "Map rejected()",
          "Map suspended()",
          "Set writtenCollections()");

  /**
   * A record that has such a setting as a component overrides the method by accident. That is
   * harmless if its traits agree, as they do with the setting in its {@code TableOptions}.
   */
  private static final Map<String, TargetTraits.Flag> FLAGS_OF_SETTINGS =
      Map.of("softDeletes", SOFT_DELETES, "keepsDropped", KEEPS_DROPPED);

  private RemovedMethods() {}

  /**
   * Returns a phrase for each, such as {@code a.Folder overrides keepsDropped}; none for a built-in
   * target.
   */
  static List<String> neededBy(Target target) {
    PluginClasses plugin = new PluginClasses(target.getClass());
    Stream<String> overrides =
        overrides(plugin, target).map(it -> it.owner() + " overrides " + it.name());
    Stream<String> calls =
        plugin.callsOf(Target.class).stream()
            .filter(it -> OF_TARGET.contains(it.signature()))
            .map(it -> it.owner() + " calls " + it.name());
    Stream<String> types =
        plugin.missingSupertypes().stream().map(it -> "a class is derived from " + it);
    return Stream.of(overrides, calls, types).flatMap(it -> it).distinct().sorted().toList();
  }

  private static Stream<PublicMethod> overrides(PluginClasses plugin, Target target) {
    Stream<PublicMethod> ofTargets =
        plugin.implementationsOf(Target.class).stream()
            .flatMap(List::stream)
            .filter(it -> OF_TARGET.contains(it.signature()) && !repeatsTraits(it, target));
    // Each sink of 1.3.0 has a method of OF_SINK, because keepsCheckpoint was required.
    Stream<PublicMethod> ofSinks =
        plugin.implementationsOf(Sink.class).stream()
            .filter(methods -> methods.stream().anyMatch(it -> OF_SINK.contains(it.signature())))
            .flatMap(List::stream)
            .filter(it -> isOfSink(it.signature()));
    return Stream.concat(ofTargets, ofSinks);
  }

  static boolean isOfSink(String signature) {
    return OF_SINK.contains(signature) || OF_SINK_PARTS.contains(signature);
  }

  private static boolean repeatsTraits(PublicMethod method, Target target) {
    TargetTraits.Flag flag = FLAGS_OF_SETTINGS.get(method.name());
    Class<?> type = target.getClass();
    return flag != null
        && type.isRecord()
        && method.owner().equals(type.getName())
        && Stream.of(type.getRecordComponents())
            .filter(it -> it.getName().equals(method.name()))
            .anyMatch(it -> valueOf(it, target).equals(target.traits().has(flag)));
  }

  private static Object valueOf(RecordComponent component, Target target) {
    try {
      Method accessor = component.getAccessor();
      accessor.setAccessible(true);
      return accessor.invoke(target);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
