/** Sends SQL to CrateDB over HTTP, and classifies and retries its errors. */
package dev.millrace.targets.crate.client;
