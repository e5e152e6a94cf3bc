/**
 * The codes that every pipeline can meet. They are here, and not with the code that raises them,
 * because the engine decides by a code of the source whether an error stops a start. One service
 * file also survives if a program packs the library into one jar.
 */
package dev.millrace.codes.sections;
