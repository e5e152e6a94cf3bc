/**
 * Converts raw BSON to the records and schemas of Singer.
 *
 * <p>Start at {@link SingerJson}. {@link SingerColumns} chooses the types of the fields.
 */
package dev.millrace.tap.singer;
