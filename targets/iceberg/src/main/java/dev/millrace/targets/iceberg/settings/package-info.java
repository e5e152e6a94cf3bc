/** The target's settings and naming rules, which are read without loading Iceberg's libraries. */
package dev.millrace.targets.iceberg.settings;
