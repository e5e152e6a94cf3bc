package dev.millrace.migrations;

/**
 * A table whose fields migrate. With {@code document: rest}, only accounts keep whole documents.
 */
enum Place {
  ORDERS("orders", false),
  ORDER_ITEMS("orders", true),
  ACCOUNTS("accounts", false),
  ACCOUNT_ITEMS("accounts", true);

  static final String SETTINGS =
      "{orders: {child_tables: [items]}, accounts: {child_tables: [items], history: true}}";

  private final String collection;
  private final boolean isChild;

  Place(String collection, boolean isChild) {
    this.collection = collection;
    this.isChild = isChild;
  }

  String collection() {
    return collection;
  }

  boolean isChild() {
    return isChild;
  }

  String table() {
    return isChild ? collection + "__items" : collection;
  }

  boolean hasHistory() {
    return this == ACCOUNTS;
  }
}
