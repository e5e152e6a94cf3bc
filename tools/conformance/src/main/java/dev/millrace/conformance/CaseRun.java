package dev.millrace.conformance;

import com.mongodb.MongoException;
import dev.millrace.conformance.Case.Contents;
import dev.millrace.conformance.Case.Expected;
import dev.millrace.conformance.Case.Step;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Executes a case of a file. */
final class CaseRun {
  private final Deployment deployment;
  private final Entities entities;
  private final Operations operations;

  /** Expectations that cannot be checked, because the driver does not expose the values. */
  private String unchecked = "";

  private CaseRun(Deployment deployment, Entities entities) {
    this.deployment = deployment;
    this.entities = entities;
    this.operations = new Operations(deployment, entities);
  }

  static Verdict run(Case one, Deployment deployment) {
    // An earlier run may have left fail points on.
    deployment.failPoints().off();
    one.data().forEach(deployment::fill);
    try (Entities entities = new Entities(deployment)) {
      return new CaseRun(deployment, entities).run(one);
    }
  }

  private Verdict run(Case one) {
    long before = deployment.failPoints().fired();
    try {
      try {
        entities.create(one.entities());
        one.steps().forEach(this::execute);
      } finally {
        deployment.failPoints().offAfterWrites();
      }
      one.events().forEach(this::compare);
      one.outcome().forEach(this::compare);
      boolean fails = one.steps().stream().anyMatch(step -> step.name().equals("failPoint"));
      return fails && deployment.failPoints().fired() == before
          ? new Verdict.Vacuous()
          : new Verdict.Passed(unchecked);
    } catch (RuntimeException e) {
      return new Verdict.Failed(String.valueOf(e.getMessage()), entities.lines());
    }
  }

  private void execute(Step step) {
    BsonValue result;
    try {
      result = operations.run(step);
    } catch (MongoException e) {
      if (!(step.expected() instanceof Expected.Failure error)) {
        throw new Matching.Mismatch(step.name(), "no error", e);
      }
      unchecked += Matching.error(error.properties(), e);
      return;
    }
    switch (step.expected()) {
      case Expected.Success success -> {}
      case Expected.Result(BsonValue value, boolean exact) ->
          Matching.value("the result of " + step.name(), value, result, exact);
      case Expected.Failure error ->
          throw new Matching.Mismatch(step.name(), "an error", "the result " + result);
    }
  }

  private void compare(Case.Events expected) {
    Entities.Client client = entities.client(expected.client());
    List<EventRecorder.Event> events =
        client
            .recorder()
            .events(event ->
                client.observed().contains(event.kind())
                    && event.kind().equals(EventRecorder.CHECK_OUT) == expected.pool());
    boolean equal = events.size() == expected.events().size();
    for (int i = 0; equal && i < events.size(); i++) {
      equal = matches(expected.events().get(i), events.get(i));
    }
    if (!equal) {
      throw new Matching.Mismatch(
          "the events of " + expected.client(),
          expected.events(),
          events.stream().map(event -> new BsonDocument(event.kind(), event.body())).toList());
    }
  }

  private static boolean matches(BsonDocument expected, EventRecorder.Event event) {
    Fields body = Fields.only("an event", expected);
    if (!body.of().equals(event.kind())) {
      return false;
    }
    for (String name : List.of("commandName", "databaseName", "command", "reply")) {
      @Nullable BsonValue actual = event.body().get(name);
      if (body.find(name).filter(value -> !Matching.matches(value, actual, false)).isPresent()) {
        return false;
      }
    }
    body.finish();
    return true;
  }

  private void compare(Contents outcome) {
    Matching.documents(
        outcome.namespace().getCollectionName(), outcome.documents(), deployment.read(outcome));
  }
}
