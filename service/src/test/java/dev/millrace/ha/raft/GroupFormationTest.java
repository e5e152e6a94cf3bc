package dev.millrace.ha.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.ha.raft.GroupFormation.Next;
import dev.millrace.ha.roster.Roster;
import dev.millrace.ha.roster.Roster.Group;
import dev.millrace.ha.roster.Roster.Instance;
import dev.millrace.testing.GuardsData;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Who is to elect, from what a roster says. */
@GuardsData
class GroupFormationTest {
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final Instant LONG_AGO = NOW.minusSeconds(3_600);

  private final GroupFormation formation = new GroupFormation(3, Duration.ofSeconds(30));
  private final Map<String, Instance> instances = new LinkedHashMap<>();

  private void there(String id) {
    silent(id, 0);
  }

  private void silent(String id, int seconds) {
    instances.put(id, new Instance(id, id + ":1", "", LONG_AGO, NOW.minusSeconds(seconds)));
  }

  private void arrived(String id, int secondsAgo) {
    instances.put(id, new Instance(id, id + ":1", "", NOW.minusSeconds(secondsAgo), NOW));
  }

  private Next of(String... members) {
    return of(LONG_AGO, members);
  }

  private Next of(Instant steadySince, String... members) {
    Map<String, String> addresses = new LinkedHashMap<>();
    List.of(members).forEach(id -> addresses.put(id, id + ":1"));
    Optional<Group> group =
        members.length == 0 ? Optional.empty() : Optional.of(new Group(new UUID(0, 1), addresses));
    return formation.next(new Roster(group, instances, NOW), steadySince);
  }

  private static void isFormedOf(Next next, String... ids) {
    assertThat(next)
        .isInstanceOfSatisfying(
            Next.Form.class, form -> assertThat(form.members()).containsOnlyKeys(ids));
  }

  private static void waits(Next next, String why) {
    assertThat(next)
        .isInstanceOfSatisfying(Next.Wait.class, wait -> assertThat(wait.reason()).contains(why));
  }

  @Test
  void formsTheClusterWhenAllInstancesHaveStarted() {
    there("a");
    waits(of(), "1 of 3 instances started; to run a single instance, set RAFT_CLUSTER_SIZE=1");
    silent("gone", 60);
    there("b");
    waits(of(), "2 of 3");
    there("c");
    isFormedOf(of(), "a", "b", "c");
  }

  @Test
  void membersNeedNoHeartbeatsWhileNoInstanceWaits() {
    silent("a", 3_600);
    silent("b", 3_600);
    silent("c", 3_600);
    assertThat(of("a", "b", "c")).isEqualTo(new Next.Settled());
  }

  @Test
  void newInstanceReplacesASilentMemberAfterTheConfiguredTime() {
    there("a");
    there("b");
    silent("c", 3_600);
    arrived("d", 20);
    waits(of("a", "b", "c"), "instance c does not respond; this instance replaces it after 30 s");
    arrived("d", 31);
    isFormedOf(of("a", "b", "c"), "a", "b", "d");
  }

  @Test
  void newInstanceReplacesARemovedMemberAtOnce() {
    there("a");
    there("b");
    arrived("d", 1);
    isFormedOf(of("a", "b", "c"), "a", "b", "d");
  }

  @Test
  void spareInstanceWaitsWhileAllMembersRespond() {
    there("a");
    there("b");
    there("c");
    arrived("d", 3_000);
    waits(of("a", "b", "c"), "already has 3 instances");
  }

  @Test
  void lostMajorityIsReplacedAtOnce() {
    there("a");
    silent("b", 3_600);
    silent("c", 3_600);
    arrived("d", 2);
    waits(of("a", "b", "c"), "already has 3 instances");
    arrived("d", 6);
    isFormedOf(of("a", "b", "c"), "a", "d", "b");
  }

  @Test
  void newInstancesFormAClusterIfAllMembersAreLost() {
    silent("a", 3_600);
    silent("b", 3_600);
    silent("c", 3_600);
    arrived("d", 6);
    waits(of("a", "b", "c"), "1 of 3 instances respond: too few");
    arrived("e", 6);
    arrived("f", 6);
    isFormedOf(of("a", "b", "c"), "d", "e", "f");
  }

  @Test
  void reconnectedInstanceIgnoresHeartbeatsMissedDuringItsOutage() {
    silent("a", 40);
    silent("b", 40);
    silent("c", 40);
    arrived("d", 3_000);
    waits(of(NOW.minusSeconds(1), "a", "b", "c"), "already has 3 instances");
  }

  @Test
  void updatesTheAddressOfAMemberThatMoved() {
    there("a");
    there("b");
    instances.put("c", new Instance("c", "c:2", "", NOW, NOW));
    assertThat(of("a", "b", "c"))
        .isEqualTo(new Next.Form(Map.of("a", "a:1", "b", "b:1", "c", "c:2")));
  }

  @Test
  void clusterGrowsToTheConfiguredSize() {
    GroupFormation five = new GroupFormation(5, Duration.ofSeconds(30));
    there("a");
    there("b");
    there("c");
    arrived("d", 1);
    Roster roster =
        new Roster(
            Optional.of(new Group(new UUID(0, 1), Map.of("a", "a:1", "b", "b:1", "c", "c:1"))),
            instances,
            NOW);
    isFormedOf(five.next(roster, LONG_AGO), "a", "b", "c", "d");
  }
}
