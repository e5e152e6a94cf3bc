/** Commands for trying and testing. No other package of the service may use the lab. */
package dev.millrace.cli.lab;
