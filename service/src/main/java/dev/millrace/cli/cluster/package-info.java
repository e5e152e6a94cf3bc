/** Lists and removes the instances of a cluster. */
package dev.millrace.cli.cluster;
