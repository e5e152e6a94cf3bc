/**
 * What an instance knows of a pipeline's health beside the running pipeline: the records that are
 * stored, and the health checks that have failed. {@code http.PipelineHealth} turns all of it into
 * the verdict. {@link RemarkGroup} joins the warnings that differ only in names and figures.
 */
package dev.millrace.health;
