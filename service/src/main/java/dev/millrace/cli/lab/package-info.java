/**
 * Commands for trying and testing. Only this package may use the module {@code lab}, which starts
 * temporary servers.
 */
package dev.millrace.cli.lab;
