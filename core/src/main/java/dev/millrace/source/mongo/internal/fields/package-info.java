/** Lists the fields that the source's settings name, and asks MongoDB which fields exist. */
package dev.millrace.source.mongo.internal.fields;
