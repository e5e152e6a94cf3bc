/** What snapshots and comparisons share when they read a collection page by page. */
package dev.millrace.source.internal.paging;
