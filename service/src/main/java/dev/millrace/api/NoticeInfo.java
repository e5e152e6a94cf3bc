package dev.millrace.api;

import java.util.List;

/** An element of a pipeline's {@code notices}: one advice, and a table of what it concerns. */
public record NoticeInfo(String text, List<String> headings, List<List<String>> rows) {}
