/**
 * Millrace as a library: a program chooses a MongoDB and collections, and handles what arrives.
 *
 * <pre>{@code
 * import dev.millrace.embedded.Replication;
 *
 * public class PrintChanges {
 *   public static void main(String[] args) {
 *     Replication.builder("print", args[0]) // mongodb://127.0.0.1:27017/shop?replicaSet=rs0
 *         .collections("orders", "customers_*")
 *         .start(batch -> batch.forEach(it -> System.out.println(it + " " + it.documentJson())))
 *         .end()
 *         .join();
 *   }
 * }
 * }</pre>
 *
 * <p>{@link dev.millrace.embedded.Replication} has the contract, {@code examples/embedded} complete
 * programs.
 */
package dev.millrace.embedded;
