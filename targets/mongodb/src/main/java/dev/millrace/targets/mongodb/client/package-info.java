/**
 * The connection to the target, its errors, and the settings and values that all other packages
 * use.
 */
package dev.millrace.targets.mongodb.client;
