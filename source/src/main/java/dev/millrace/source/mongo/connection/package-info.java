/**
 * Connects to MongoDB, finds out what kind of server it is, and translates its errors.
 *
 * <p>Start at {@code MongoClients}, which creates the clients. {@code ServerFacts} has the version
 * and the topology, and {@code MongoFailures} classifies the driver's exceptions.
 */
package dev.millrace.source.mongo.connection;
