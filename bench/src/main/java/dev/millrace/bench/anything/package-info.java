/**
 * {@code bench/soak anything}: seeded random walks on real servers, which look for a target that
 * differs from its source without a word.
 *
 * <p>A seed gives a {@code Setup} and a list of {@code Step}s. A {@code Walk} does them to MongoDB
 * and to a Millrace process, and asks the {@code Oracle}. After a failure, {@code Shrinker} looks
 * for fewer steps. To try something new, add a few lines to {@code DocumentSteps}, {@code
 * CollectionSteps}, {@code ClusterSteps} or {@code MillraceSteps}.
 *
 * <p>Nothing here uses the product's classes, so that it cannot share their mistakes.
 */
package dev.millrace.bench.anything;
