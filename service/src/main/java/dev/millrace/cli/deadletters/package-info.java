/** Lists, shows, replays and discards dead letters. */
package dev.millrace.cli.deadletters;
