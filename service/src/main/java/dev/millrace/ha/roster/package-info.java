/**
 * The list through which the instances of a cluster find each other. {@link MongoRosterStore} keeps
 * it in the source.
 */
package dev.millrace.ha.roster;
