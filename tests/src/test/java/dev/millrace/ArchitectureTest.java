package dev.millrace;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.millrace.internal.log.LogContext;
import dev.millrace.sink.Sink;
import dev.millrace.source.Source;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import dev.millrace.testing.Repository;
import dev.millrace.views.ViewOpener;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of docs/development/architecture.md about who may know whom. */
@AnalyzeClasses(
    packages = "dev.millrace",
    importOptions = {ImportOption.DoNotIncludeTests.class, ArchitectureTest.OnlyTheProgram.class})
class ArchitectureTest {
  /** Test jars of other modules and benchmarks can be on the class path too. */
  static final class OnlyTheProgram implements ImportOption {
    private static final List<String> OTHERS =
        List.of("test-classes", "-tests.jar", "/bench/", "/repro/");

    @Override
    public boolean includes(com.tngtech.archunit.core.importer.Location location) {
      return OTHERS.stream().noneMatch(location::contains);
    }
  }

  @ArchTest
  static final ArchRule modelKnowsBsonAndTheJdkAlone =
      classes()
          .that()
          .resideInAPackage("dev.millrace.model..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("dev.millrace.model..", "java..", "org.bson..", "org.jspecify..");

  @ArchTest
  static final ArchRule interfacesKnowTheModelAlone =
      classes()
          .that()
          .resideInAnyPackage(
              "dev.millrace.source",
              "dev.millrace.sink",
              "dev.millrace.sink.batch",
              "dev.millrace.checkpoint",
              "dev.millrace.ha")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "dev.millrace.model..",
              "dev.millrace.source",
              "dev.millrace.sink",
              "dev.millrace.sink.batch",
              "dev.millrace.sink.parts",
              "dev.millrace.source.parts",
              "dev.millrace.checkpoint",
              "dev.millrace.ha",
              "java..",
              "org.bson..",
              "org.jspecify..");

  @ArchTest
  static final ArchRule theEngineKnowsInterfacesAndNoImplementation =
      classes()
          .that()
          .resideInAPackage("dev.millrace.engine..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "dev.millrace.model..",
              "dev.millrace.source",
              "dev.millrace.source.parts",
              "dev.millrace.sink..",
              "dev.millrace.checkpoint",
              "dev.millrace.ha",
              "dev.millrace.engine..",
              "dev.millrace.codes",
              "dev.millrace.internal..",
              // The engine shares these with sources and sinks.
              "dev.millrace.checkpoint.internal.age",
              "dev.millrace.checkpoint.internal.scope",
              "dev.millrace.checkpoint.internal.stop",
              "dev.millrace.owner",
              "dev.millrace.source.internal.exact",
              "dev.millrace.source.internal.holds",
              "dev.millrace.source.internal.oplog",
              "dev.millrace.source.internal.paging",
              "dev.millrace.source.internal.rounds",
              "dev.millrace.source.internal.views",
              "dev.millrace.json",
              "dev.millrace.table",
              "dev.millrace.targets",
              "java..",
              "org.bson..",
              "org.jspecify..",
              "org.slf4j..");

  @ArchTest
  static final ArchRule helpersKnowTheModelAlone =
      noClasses()
          .that()
          .resideInAPackage("dev.millrace.internal..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("dev.millrace..")
                  .and(resideOutsideOfPackages("dev.millrace.internal..", "dev.millrace.model..")));

  @ArchTest
  static final ArchRule aTargetIsKnownToNobody =
      noClasses()
          .that()
          .resideOutsideOfPackages("dev.millrace.targets..", "dev.millrace.demo.targets")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.millrace.targets.(*)..");

  @ArchTest
  static final ArchRule aTargetKnowsNoOther =
      slices().matching("dev.millrace.targets.(*)..").should().notDependOnEachOther();

  private static final String[] LAB_AND_ITS_USERS = {
    "dev.millrace.lab..",
    "dev.millrace.demo..",
    "dev.millrace.workload..",
    "dev.millrace.conformance..",
    "dev.millrace.cli.lab.."
  };

  /** The list of commands names those of the lab; CommandsTest shows that it does not load them. */
  @ArchTest
  static final ArchRule productionCodeDoesNotUseTheLab =
      noClasses()
          .that()
          .resideOutsideOfPackages(LAB_AND_ITS_USERS)
          .and()
          .doNotHaveFullyQualifiedName("dev.millrace.cli.Commands")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(LAB_AND_ITS_USERS);

  /**
   * Maven cannot prevent this, because the writer brings the library for the authors of plugins.
   */
  @ArchTest
  static final ArchRule targetsAndReadersRunNoPipeline =
      noClasses()
          .that()
          .resideInAnyPackage(
              "dev.millrace.targets..",
              "dev.millrace.sql..",
              "dev.millrace.writer..",
              "dev.millrace.tap..",
              "dev.millrace.verify..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("dev.millrace.engine..", "dev.millrace.embedded..");

  @ArchTest
  static final ArchRule nothingDependsOnTheCommandLine =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.millrace.cli..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.millrace.cli..");

  @Test
  void onlyModulesThatStartServersNeedTheLabAtRunTime() {
    Pattern withoutTestScope =
        Pattern.compile(
            "(?s)millrace-lab</artifactId>((?!<scope>test|<dependency>).)*?</dependency>");

    assertThat(Repository.modules())
        .filteredOn(module ->
            withoutTestScope
                .matcher(Repository.read(Repository.root().resolve(module).resolve("pom.xml")))
                .find())
        .containsExactlyInAnyOrder("tools/conformance", "tools/demo", "service");
  }

  /**
   * A wrapper would hide an ability that callers find by its type. A sealed type is a choice of
   * values.
   */
  @ArchTest
  static void noCodeFindsAnAbilityByInstanceof(JavaClasses program) {
    assertThat(program)
        .filteredOn(it -> it.isInterface() && !it.reflect().isSealed())
        .flatMap(JavaClass::getInstanceofChecksWithTypeOfSelf)
        .map(it -> it.getRawType().getSimpleName() + " in " + it.getOwner().getFullName())
        .isEmpty();
  }

  @ArchTest
  static void noSinkSourceOrPartHasADefaultMethod(JavaClasses program) {
    assertThat(program)
        .filteredOn(it ->
            it.isInterface()
                && (it.getPackageName().endsWith(".parts")
                    || it.getName().contains("TargetParts$")
                    || it.isEquivalentTo(Sink.class)
                    || it.isEquivalentTo(Source.class)))
        .isNotEmpty()
        .flatMap(it -> List.of(it.reflect().getMethods()))
        .noneMatch(Method::isDefault);
  }

  @ArchTest
  static final ArchRule theEngineIsUsedThroughItsSupervisor =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.millrace.engine..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "dev.millrace.engine.pipeline",
              "dev.millrace.engine.snapshot",
              "dev.millrace.engine.sweep");

  @ArchTest
  static final ArchRule onlyReadersOfMongoUseThePartsOfTheSource =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.millrace.source.mongo..", "dev.millrace.views..", "dev.millrace.tap.read")
          .should()
          .dependOnClassesThat(
              resideInAPackage("dev.millrace.source.mongo.(*)..")
                  .and(resideOutsideOfPackages("..connection", "..options")));

  @ArchTest
  static final ArchRule viewsAreUsedThroughTheirOpener =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.millrace.views..")
          .should()
          .dependOnClassesThat(
              resideInAPackage("dev.millrace.views..").and(not(belongToAnyOf(ViewOpener.class))));

  /** An exception that is no longer needed fails too. The lab and the demo drive real servers. */
  @ArchTest
  static void nobodySleepsOrReadsTheWallClock(JavaClasses program) {
    List<JavaClass> checked =
        program.stream()
            .filter(resideOutsideOfPackages("dev.millrace.demo..", "dev.millrace.lab.."))
            .toList();

    assertThat(RealTime.callers(checked, RealTime::sleeps))
        .as("Take the pause as an argument, or give the reason in RealTime.SLEEPERS")
        .hasSameElementsAs(RealTime.SLEEPERS);
    assertThat(RealTime.callers(checked, RealTime::readsTheWallClock))
        .as("Take an InstantSource, or give the reason in RealTime.CLOCK_READERS")
        .hasSameElementsAs(RealTime.CLOCK_READERS);
  }

  /** This also holds for the classes that {@link RealTime} lists. */
  @ArchTest
  static final ArchRule timeIsNoBareNumberOfMilliseconds =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.millrace.demo..", "dev.millrace.lab..", "dev.millrace.http..")
          .should()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callMethod(System.class, "currentTimeMillis");

  @ArchTest
  static final ArchRule stdoutBelongsToTheTarget =
      noClasses()
          .that()
          .resideOutsideOfPackages("dev.millrace.cli..", "dev.millrace.lab..")
          .should()
          .accessField(System.class, "out");

  /** {@code WarningTemplatesTest} checks the codes that callers pass. */
  @ArchTest
  static final ArchRule everyWarningAndErrorHasACode =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.millrace.internal.log")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "it logs a warning or an error",
                  it ->
                      it.getTargetOwner().isAssignableTo(org.slf4j.Logger.class)
                          && it.getName()
                              .matches(
                                  "warn|error|atWarn|atError|atLevel|makeLoggingEventBuilder")))
          .because("Warning and CodedLog give each such line its code");

  /** UploadThreads starts threads that all pipelines share. */
  @ArchTest
  static final ArchRule threadsOfAPipelineInheritItsLogFields =
      classes()
          .that()
          .resideInAnyPackage(
              "dev.millrace.engine..",
              "dev.millrace.source..",
              "dev.millrace.views..",
              "dev.millrace.sink.internal..",
              "dev.millrace.checkpoint.internal..",
              "dev.millrace.model.internal..",
              "dev.millrace.owner..",
              "dev.millrace.table.internal..",
              "dev.millrace.tls..",
              "dev.millrace.internal..",
              "dev.millrace.embedded..",
              "dev.millrace.writer..",
              "dev.millrace.sql..",
              "dev.millrace.targets..",
              "dev.millrace.verify..")
          .and()
          .haveNameNotMatching(".*[.](LogContext|UploadThreads)")
          .and(DescribedPredicate.describe("create threads", ArchitectureTest::createsThreads))
          .should()
          .dependOnClassesThat()
          .areAssignableTo(LogContext.class);

  private static boolean createsThreads(JavaClass type) {
    return type.getCodeUnitAccessesFromSelf().stream()
        .anyMatch(it ->
            (it.getTargetOwner().getSimpleName() + "." + it.getName())
                .matches(
                    "Thread.(<init>|ofPlatform|ofVirtual|startVirtualThread)|Executors.new.*"));
  }

  /** MongoDB is the source as well, and every program has a standard output. */
  private static final Set<String> ELSEWHERE = Set.of("mongodb", "stdout");

  /** Comments, and another program that Millrace can replace. */
  private static final Pattern LEFT_OUT =
      Pattern.compile("(?s)/\\*.*?\\*/|(?m)//.*$|mongodb-nats-connector");

  @Test
  void noCodeOutsideItsFolderNamesATarget() {
    String names =
        TargetTypes.all().stream()
            .filter(type -> !ELSEWHERE.contains(type.name()))
            .flatMap(ArchitectureTest::names)
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    assertThat(names).contains("postgres", "nats");
    Pattern name = Pattern.compile("(?i)(?<![a-z])(" + names + ")(?![a-z])");
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      Path inside = Repository.root().relativize(file);
      // The lab and the demo start the targets' servers; the connector belongs to one target.
      if (Stream.of(
              "targets",
              "tools/lab",
              "connect",
              "tools/demo/src/main/java/dev/millrace/demo/targets")
          .noneMatch(inside::startsWith)) {
        name.matcher(LEFT_OUT.matcher(Repository.read(file)).replaceAll(""))
            .results()
            .forEach(match -> found.add(inside + ": " + match.group()));
      }
    }
    assertThat(found).isEmpty();
  }

  private static Stream<String> names(TargetType type) {
    return Stream.of(Stream.of(type.name(), type.title()), type.otherNames().stream())
        .flatMap(each -> each);
  }
}
