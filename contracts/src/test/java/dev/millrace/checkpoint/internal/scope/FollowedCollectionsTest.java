package dev.millrace.checkpoint.internal.scope;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowedCollectionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/users/insert          | ab12 shop/users/insert | true  | true
          shop/*/-logs/insert        | shop/a,b_*/insert      | true  | true
          shop/a,b/insert            | shop/b,c/insert        | true  | true
          shop/a_*/insert            | shop/b_*/insert        | false | true
          shop/*/insert              | staff/*/insert         | false | false
          */shop.fs.*,staff.a/insert | shop/fs.files/insert   | true  | true
          */*/insert                 | staff/a/insert         | true  | true
          */eu_*.a/insert            | */us_*.a/insert        | false | false
          shop/a/insert              | ''                     | true  | true
          """)
  void comparesTheCollectionsOfTwoScopes(
      String scope, String otherScope, boolean sharesCollection, boolean sharesDatabase) {

    FollowedCollections one = new StoredScope(scope).named();
    FollowedCollections other = new StoredScope(otherScope).named();

    assertThat(one.sharesCollectionWith(other)).isEqualTo(sharesCollection);
    assertThat(one.sharesDatabaseWith(other)).isEqualTo(sharesDatabase);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/a,b        | shop/a        | true
          shop/a          | shop/a,b      | false
          */*             | shop/*        | true
          shop/*          | */*           | false
          */shop.a,x.b    | shop/a        | true
          shop/a*         | shop/ab*      | true
          shop/ab*        | shop/a*       | false
          shop/*/-logs    | shop/a        | true
          shop/*/-logs    | shop/*        | false
          */*/-shop.logs  | shop/*/-logs  | true
          shop/*/-l*      | shop/*/-logs  | false
          """)
  void findsWhetherOneScopeHasAllCollectionsOfAnother(String scope, String other, boolean covers) {
    assertThat(new StoredScope(scope).covers(new StoredScope(other))).isEqualTo(covers);
  }
}
